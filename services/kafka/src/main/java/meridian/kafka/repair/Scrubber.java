package meridian.kafka.repair;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Ticker;
import meridian.kafka.repair.LogScan.Flaw;

/** Reads all replicas in the background, since Kafka never checks a segment again once it is on disk. */
final class Scrubber {
    private static final long BYTES_PER_SECOND = 16 << 20;
    private static final Duration PAUSE_MIN = Duration.ofMinutes(1);

    /** The pause is this many times as long as the pass, so the load does not grow with the data. */
    private static final int PAUSE_FACTOR = 20;

    private Scrubber() {}

    static void run(LocalReplicas replicas, Ticker ticker) {
        while (!Thread.currentThread().isInterrupted()) {
            long start = ticker.nanos();
            replicas.scrub();
            LockSupport.parkNanos(Math.max(PAUSE_MIN.toNanos(), PAUSE_FACTOR * (ticker.nanos() - start)));
        }
    }

    /**
     * Kafka appends, compacts and deletes meanwhile. So only a flaw among the committed messages counts, and only if a
     * second reading finds it too.
     */
    static Optional<Flaw> findFlaw(LogFolder files, long committed, boolean isOnlyReplica) {
        try {
            Optional<Flaw> first = read(files, 0, committed, isOnlyReplica);
            return first.isPresent() && first.equals(read(files, first.get().segment(), committed, isOnlyReplica))
                    ? first
                    : Optional.empty();
        } catch (UncheckedIOException _) {
            // A segment was deleted while it was being read.
            return Optional.empty();
        }
    }

    private static Optional<Flaw> read(LogFolder files, long from, long committed, boolean isOnlyReplica) {
        LogScan scan = new LogReader(
                        files,
                        isOnlyReplica ? Integer.MAX_VALUE : files.latestEpoch(),
                        bytes -> LockSupport.parkNanos(Duration.ofSeconds(bytes).toNanos() / BYTES_PER_SECOND))
                .from(from);
        if (scan.flaw() != null && scan.flaw().kind() == LogScan.Kind.WRONG) {
            return Optional.of(scan.flaw());
        }
        return scan.end() < committed ? scan.damage(new LogScan.Recorded(0, committed, true)) : Optional.empty();
    }
}
