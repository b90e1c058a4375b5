package meridian.kafka.broker;

import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive messages of a partition, as backups have them.
 *
 * @param end the offset that follows. Compaction and transactions leave gaps, also before this one
 */
public record Messages(String topic, int partition, List<byte[]> encoded, long end) {
    static byte[] encode(ConsumerRecord<byte[], byte[]> message) {
        ByteWriter out = new ByteWriter(1 << 7).varint(message.offset()).varint(message.timestamp());
        return write(write(out, message.key()), message.value())
                .list(List.of(message.headers().toArray()), header -> write(out.text(header.key()), header.value()))
                .toArray();
    }

    public static long offset(byte[] message) {
        return new ByteReader(message).varint();
    }

    public static SimpleRecord decode(byte[] message) {
        ByteReader in = new ByteReader(message);
        in.varint();
        return new SimpleRecord(
                in.varint(),
                read(in),
                read(in),
                in.list(() -> new RecordHeader(in.text(), read(in))).toArray(Header[]::new));
    }

    private static ByteWriter write(ByteWriter out, byte @Nullable [] field) {
        return field == null ? out.bool(false) : out.bool(true).bytes(field);
    }

    private static byte @Nullable [] read(ByteReader in) {
        return in.bool() ? in.byteArray() : null;
    }
}
