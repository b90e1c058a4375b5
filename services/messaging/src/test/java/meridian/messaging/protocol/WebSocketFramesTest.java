package meridian.messaging.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HexFormat;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebSocketFramesTest {
    @AutoClose("finishAndReleaseAll")
    private final EmbeddedChannel channel = new EmbeddedChannel(new WebSocketFrames());

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "without a mask, 820400000000",
        "a negative length, 82ffffffffffffffffff00000000",
        "a reserved opcode, 838000000000",
        "a reserved bit, c28000000000",
        "a ping of 126 bytes, 89fe007e00000000"
    })
    void an_invalid_frame_is_refused_by_its_header(String problem, String header) {
        assertThatThrownBy(
                        () -> channel.writeInbound(
                                Unpooled.wrappedBuffer(HexFormat.of().parseHex(header))),
                        problem)
                .hasMessage("invalid WebSocket frame");
    }

    @ParameterizedTest
    @CsvSource({"125, 827d", "126, 827e007e", "65535, 827effff", "65536, 827f0000000000010000"})
    void a_length_is_written_in_its_shortest_form(int length, String header) {
        channel.writeOutbound(Unpooled.wrappedBuffer(new byte[length]));

        assertThat(ByteBufUtil.hexDump((ByteBuf) channel.outboundMessages().element()))
                .startsWith(header);
    }
}
