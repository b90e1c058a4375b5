package meridian.files;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Ticker;
import meridian.s3.S3Error;

/** Assembles console uploads from chunks. They are buffered in memory, so their number and size are limited. */
final class PendingUploads {
    private static final int BYTES_MAX = 16 << 20;
    private static final int AT_ONCE = 4;
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);

    private final Ticker ticker;
    private final Map<List<String>, Pending> pending = new HashMap<>();

    private record Pending(ByteBuffer bytes, long touched) {}

    PendingUploads(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns the whole file after its last chunk. */
    synchronized Optional<byte[]> add(List<String> id, long at, long size, byte[] piece) {
        S3Error.EntityTooLarge.unless(
                size >= 0 && size <= BYTES_MAX, "The console accepts files up to 16 MiB: use `meridian files cp`.");
        pending.values().removeIf(each -> ticker.since(each.touched).compareTo(IDLE_MAX) > 0);
        Pending begun = pending.remove(id);
        S3Error.SlowDown.unless(pending.size() < AT_ONCE, "Too many uploads are in progress.");
        S3Error.InvalidPart.unless(
                at == (begun == null ? 0 : begun.bytes.position()), "A chunk is missing: restart the upload.");
        ByteBuffer bytes = begun == null ? ByteBuffer.allocate((int) size) : begun.bytes;
        S3Error.InvalidPart.unless(piece.length <= bytes.remaining(), "The file is longer than its declared size.");
        if (!bytes.put(piece).hasRemaining()) {
            return Optional.of(bytes.array());
        }
        pending.put(id, new Pending(bytes, ticker.nanos()));
        return Optional.empty();
    }
}
