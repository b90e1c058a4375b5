package meridian.edge.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.time.Duration;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;

class RetryTokensTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress("192.0.2.1", 4711);

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final RetryTokens tokens = new RetryTokens(ticker, () -> true);
    private final ByteBuf token = Unpooled.buffer();

    @Test
    void a_token_is_valid_only_for_its_client_and_for_a_short_time() {
        byte[] id = {1, 2, 3, 4, 5, 6, 7, 8};
        assertThat(tokens.writeToken(token, Unpooled.wrappedBuffer(id), CLIENT)).isTrue();
        assertThat(ByteBufUtil.getBytes(token.duplicate().skipBytes(tokens.validateToken(token, CLIENT))))
                .isEqualTo(id);
        assertThat(tokens.validateToken(token, new InetSocketAddress("192.0.2.2", 4711)))
                .isNegative();
        assertThat(tokens.validateToken(token.copy().setByte(10, ~token.getByte(10)), CLIENT))
                .isNegative();
        ticker.advance(Duration.ofSeconds(10));
        assertThat(tokens.validateToken(token, CLIENT)).isNegative();
    }
}
