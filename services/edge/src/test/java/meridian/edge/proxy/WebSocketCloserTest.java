package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebSocketCloserTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            no frame                          | ''                           | 880203e9
            a text and an empty ping          | 81026869 8900                | 880203e9
            a payload that looks like a close | 82028800                     | 880203e9
            a length of two bytes             | 827e0003 880000              | 880203e9
            a length of eight bytes           | 827f0000000000000002 8800    | 880203e9
            the origin's own close frame      | 81026869 880203e8            | ''
            half a header                     | 827e00                       | ''
            half a payload                    | 810268                       | ''
            an invalid length                 | 827fffffffffffffffff 00      | ''
            """)
    void a_close_frame_is_added_between_frames_however_they_are_split(String what, String frames, String added) {
        byte[] sent = HexFormat.of().parseHex(frames.replace(" ", ""));
        for (int split = 0; split <= sent.length; split++) {
            EmbeddedChannel client = new EmbeddedChannel(new WebSocketCloser());
            client.writeOutbound(
                    Unpooled.wrappedBuffer(sent, 0, split), Unpooled.wrappedBuffer(sent, split, sent.length - split));
            client.close();

            StringBuilder received = new StringBuilder();
            client.outboundMessages().forEach(each -> received.append(ByteBufUtil.hexDump((ByteBuf) each)));
            assertThat(received.toString()).as(what).isEqualTo(frames.replace(" ", "") + added);
        }
    }
}
