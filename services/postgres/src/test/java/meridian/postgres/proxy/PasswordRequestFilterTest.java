package meridian.postgres.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordRequestFilterTest {
    @ParameterizedTest
    @CsvSource({
        "520000000800000003 520000000800000000, 520000000800000000",
        "760000000c0000000000000000 520000000800000003 5a, 760000000c0000000000000000 5a",
        "450000000a4d6e6f210000, 450000000a4d6e6f210000"
    })
    void only_the_request_is_removed_however_the_bytes_are_split(String sent, String received) {
        byte[] bytes = HexFormat.of().parseHex(sent.replace(" ", ""));
        for (int split = 0; split <= bytes.length; split++) {
            EmbeddedChannel client = new EmbeddedChannel(new PasswordRequestFilter());
            client.writeOutbound(
                    Unpooled.wrappedBuffer(bytes, 0, split),
                    Unpooled.wrappedBuffer(bytes, split, bytes.length - split));

            assertThat(client.outboundMessages().stream()
                            .map(each -> ByteBufUtil.hexDump((ByteBuf) each))
                            .collect(Collectors.joining()))
                    .isEqualTo(received.replace(" ", ""));
        }
    }
}
