package meridian.server.sandbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import meridian.base.DiskReserve;
import meridian.base.Machine;

/**
 * Limits the temporary files of one child. Without root a file system has no quotas, so this uses three means: the kernel
 * limits the size of each file, the node measures all of them, and it watches the disk's free space for those that it
 * cannot find. A process has many ways to hide a file, such as mapping and then deleting it. So when the disk keeps filling just
 * before its reserve, each child that has ever created a file is killed.
 */
public final class DiskLimit {
    /** A child may keep this much even on a disk that is nearly full, so that it can start. */
    private static final long ALWAYS_ALLOWED_BYTES = 16 << 20;

    /** One file may take this part of the spare space, so that a few children cannot use it up between two polls. */
    private static final int FILES_PER_SPARE = 4;

    /** The files are measured early when the disk has lost this part of the limit. */
    private static final int MEASUREMENTS_PER_LIMIT = 16;

    /** The pause after a measurement is usually at least this many times as long. */
    private static final int PAUSES_PER_MEASUREMENT = 20;

    /** Children whose files can be measured have this part of the margin to be killed in, before the others are. */
    private static final int STEPS_PER_MARGIN = 4;

    private static final Duration FOLDER_INTERVAL = Duration.ofSeconds(5);

    /** It is longer than FOLDER_INTERVAL, because the runner starts several processes for each measurement. */
    private static final Duration DELEGATED_INTERVAL = Duration.ofSeconds(20);

    private static final Duration CONTAINER_INTERVAL = Duration.ofMinutes(1);
    private static final Duration VOLUME_INTERVAL = Duration.ofMinutes(10);

    private final SharedLimit limit;
    private final DiskReserve reserve;
    private final ToLongFunction<List<Long>> measure;
    private final Duration interval;
    private final BooleanSupplier mayHaveFiles;

    /** The child is killed below this spare space if it may have files. */
    private final long spareMin;

    /** Whether the child can write nowhere else, so that the kernel may limit each of its files. */
    final boolean coversAllWrites;

    private long bytes;
    private long measuredNanos = Machine.ticker().nanos();
    private Duration measuringTime = Duration.ZERO;
    private long spareWhenMeasured;

    private DiskLimit(
            SharedLimit limit,
            DiskReserve reserve,
            ToLongFunction<List<Long>> measure,
            Duration interval,
            BooleanSupplier mayHaveFiles,
            boolean coversAllWrites) {
        this.mayHaveFiles = mayHaveFiles;
        this.limit = limit;
        this.reserve = reserve;
        this.measure = measure;
        this.interval = interval;
        this.coversAllWrites = coversAllWrites;
        this.spareWhenMeasured = reserve.spare();
        this.spareMin =
                Math.min(0, spareWhenMeasured) - Math.max(ALWAYS_ALLOWED_BYTES, reserve.margin() / STEPS_PER_MARGIN);
    }

    /** Returns the limit for the files below the reserve's folder. */
    public static DiskLimit ofFolder(SharedLimit limit, DiskReserve reserve, boolean coversAllWrites) {
        Path folder = Machine.disk().withoutLinks(reserve.folder());
        Object unchanged = changeTimeOf(folder);
        return new DiskLimit(
                limit,
                reserve,
                pids -> TemporaryFiles.measure(folder, pids, limit.max()),
                FOLDER_INTERVAL,
                () -> !unchanged.equals(changeTimeOf(folder)),
                coversAllWrites);
    }

    /** Unlike the time of its last modification, a process cannot set this back. */
    private static Object changeTimeOf(Path folder) {
        try {
            return Files.getAttribute(folder, "unix:ctime");
        } catch (IOException _) {
            return new Object();
        }
    }

    /** @param size returns the bytes in a folder that only the program which has started the child can read */
    public static DiskLimit ofDelegatedFolder(
            SharedLimit limit, DiskReserve reserve, LongSupplier size, boolean coversAllWrites) {
        return new DiskLimit(
                limit, reserve, _ -> size.getAsLong(), DELEGATED_INTERVAL, () -> size.getAsLong() > 0, coversAllWrites);
    }

    /** @param size returns the bytes that the container has written to its own file system */
    public static DiskLimit ofContainer(SharedLimit limit, DiskReserve reserve, LongSupplier size) {
        return new DiskLimit(limit, reserve, _ -> size.getAsLong(), CONTAINER_INTERVAL, () -> true, false);
    }

    /** @param size returns the bytes in the volume, which may take long */
    public static DiskLimit ofVolume(SharedLimit limit, DiskReserve reserve, LongSupplier size) {
        return new DiskLimit(limit, reserve, _ -> size.getAsLong(), VOLUME_INTERVAL, () -> true, false);
    }

    /** Returns the limit for the kernel. */
    long fileBytesMax() {
        return Math.min(limit.max(), Math.max(ALWAYS_ALLOWED_BYTES, reserve.spare() / FILES_PER_SPARE));
    }

    /** Returns why the child with these processes has to be killed. Only one thread may call it. */
    Optional<String> check(List<Long> pids) {
        long spare;
        try {
            spare = reserve.spare();
        } catch (UncheckedIOException _) {
            // The child has removed its folder, and so can write no file.
            return Optional.empty();
        }
        // Only a volume has files from the start.
        Duration age = Machine.ticker().since(measuredNanos);
        boolean isDue = age.compareTo(interval) >= 0 || (measuringTime.isZero() && interval.equals(VOLUME_INTERVAL));
        // Any writer takes free space, and a busy database must not keep the node measuring.
        boolean isAffordable = age.compareTo(measuringTime.multipliedBy(PAUSES_PER_MEASUREMENT)) >= 0;
        long step = Math.min(
                isAffordable ? limit.max() / MEASUREMENTS_PER_LIMIT : limit.max(),
                Math.max(ALWAYS_ALLOWED_BYTES, spare));
        boolean mayBeAtFault = !limit.fits(this, bytes) || (spare < 0 && bytes > ALWAYS_ALLOWED_BYTES);
        if (isDue || mayBeAtFault || spareWhenMeasured - spare > step) {
            long begun = Machine.ticker().nanos();
            bytes = measure.applyAsLong(pids);
            measuringTime = Machine.ticker().since(begun);
            measuredNanos = Machine.ticker().nanos();
            spareWhenMeasured = spare;
        }
        spareWhenMeasured = Math.max(spareWhenMeasured, spare);
        if (limit.isExceededBy(this, bytes)) {
            return Optional.of("it was killed, since its application's files exceeded " + limit);
        }
        if ((spare < 0 && bytes > ALWAYS_ALLOWED_BYTES) || (spare < spareMin && mayHaveFiles.getAsBoolean())) {
            return Optional.of("it was killed, since it wrote temporary files to a disk that is nearly full");
        }
        return Optional.empty();
    }

    void end() {
        limit.remove(this);
    }
}
