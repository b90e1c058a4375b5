package meridian.postgres.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import meridian.base.Bytes;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicationFilterTest {
    @AutoClose("finishAndReleaseAll")
    private final EmbeddedChannel channel = new EmbeddedChannel(new ReplicationFilter());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "IDENTIFY_SYSTEM",
                "CREATE_REPLICATION_SLOT \"feed\" TEMPORARY LOGICAL pgoutput",
                "START_REPLICATION SLOT feed LOGICAL 0/0"
            })
    void logical_replication_passes_even_byte_by_byte(String query) {
        byte[] message = message('Q', query);

        for (byte each : message) {
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {each}));
        }

        assertThat(forwarded()).isEqualTo(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BASE_BACKUP",
                " \nbase_backup",
                "UPLOAD_MANIFEST",
                "START_REPLICATION SLOT feed PHYSICAL 0/0",
                "CREATE_REPLICATION_SLOT feed PHYSICAL",
                "CREATE_REPLICATION_SLOT feed LOGICAL pgoutput2",
                "CREATE_REPLICATION_SLOT feed LOGICAL \"pgoutput /../library\""
            })
    void a_query_that_copies_files_or_loads_a_library_is_refused_with_all_that_follows(String query) {
        channel.writeInbound(Unpooled.wrappedBuffer(message('Q', query), message('Q', "SELECT 1")));

        assertRefused();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 1 << 20, -1})
    void an_invalid_length_is_refused_before_the_query_arrives(int length) {
        channel.writeInbound(Unpooled.buffer().writeByte('Q').writeInt(length));

        assertRefused();
    }

    @Test
    void a_query_after_a_large_message_is_still_checked() {
        byte[] data = message('d', "Q BASE_BACKUP".repeat(10_000));

        channel.writeInbound(Unpooled.wrappedBuffer(data, message('Q', "BASE_BACKUP")));

        assertThat(forwarded()).isEqualTo(data);
        assertThat(channel.isOpen()).isFalse();
    }

    private void assertRefused() {
        assertThat(forwarded()).isEmpty();
        assertThat(channel.<ByteBuf>readOutbound().toString(StandardCharsets.UTF_8))
                .contains("42501");
        assertThat(channel.isOpen()).isFalse();
    }

    private byte[] forwarded() {
        return ByteBufUtil.getBytes(Unpooled.copiedBuffer(
                channel.inboundMessages().stream().map(ByteBuf.class::cast).toArray(ByteBuf[]::new)));
    }

    private static byte[] message(char type, String text) {
        byte[] body = Bytes.utf8(text + "\0").array();
        return ByteBufUtil.getBytes(Unpooled.buffer()
                .writeByte(type)
                .writeInt(Integer.BYTES + body.length)
                .writeBytes(body));
    }
}
