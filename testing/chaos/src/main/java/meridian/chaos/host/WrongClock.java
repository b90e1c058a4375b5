package meridian.chaos.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import meridian.base.Invariant;
import meridian.base.Ticker;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import org.jspecify.annotations.Nullable;

/**
 * A fake wall clock for one host's processes, also across restarts: libfaketime reads the offset from a file. The
 * monotonic clock and the machine's own clock are unaffected.
 */
public final class WrongClock {
    private static final String LIBRARY = "libfaketimeMT.so.1";
    private static final double RATE_MAX = 10;
    private static final Duration STEP = Duration.ofMillis(250);

    private final Path library;
    private final Path file;
    private final Ticker ticker;
    private Duration wrong = Duration.ZERO;
    private double rate = 1;
    private long since;
    private @Nullable Thread drifting;

    private WrongClock(Path library, Path file, Ticker ticker) {
        this.library = library;
        this.file = file;
        this.ticker = ticker;
        this.since = ticker.nanos();
    }

    /** @param file holds the offset */
    static WrongClock create(Path file, Ticker ticker) {
        WrongClock clock = new WrongClock(Preload.find(LIBRARY, "faketime", "faketime"), file, ticker);
        clock.write();
        return clock;
    }

    /**
     * The command prefix for using this clock. A change is seen within a second: reading the file each time would make
     * each clock read another ten times slower.
     */
    List<String> enter() {
        return List.of(
                "env",
                "LD_PRELOAD=" + library,
                "FAKETIME_TIMESTAMP_FILE=" + file,
                "FAKETIME_CACHE_DURATION=1",
                // A sandbox would give the node's children the right time.
                "CHAOS_SANDBOX=off",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // With its autodetected setting, monotonic timed waits return at once, and the JVM spins.
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    /** Steps the clock forward or back. */
    public synchronized void jump(Duration by) {
        rebase();
        wrong = wrong.plus(by);
        write();
    }

    /**
     * Makes the clock run at this multiple of real time, from its current reading. It moves in steps: the library's own
     * rate setting would make timed waits in a JVM last for years.
     */
    public synchronized void drift(double times) {
        Invariant.check(times > 0 && times <= RATE_MAX, "invalid clock rate %s", times);
        rebase();
        rate = times;
        drifting = Thread.startVirtualThread(this::step);
    }

    private void step() {
        while (drifts(Thread.currentThread())) {
            Threads.sleep(STEP);
        }
    }

    /** Takes a step, unless the clock has been set since. */
    private synchronized boolean drifts(Thread stepping) {
        boolean current = stepping.equals(drifting);
        if (current) {
            rebase();
            write();
        }
        return current;
    }

    /** Removes the offset. */
    public synchronized void correct() {
        drifting = null;
        rebase();
        wrong = Duration.ZERO;
        rate = 1;
        write();
    }

    /** The current offset. */
    public synchronized Duration wrong() {
        rebase();
        return wrong;
    }

    private void rebase() {
        long now = ticker.nanos();
        wrong = wrong.plusNanos(Math.round((now - since) * (rate - 1)));
        since = now;
    }

    private void write() {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Folders.write(fresh, String.format(Locale.ROOT, "%+.6f%n", wrong.toNanos() / 1e9));
        Attempt.to(
                "replace " + file,
                () -> Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    }
}
