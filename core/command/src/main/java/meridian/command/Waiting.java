package meridian.command;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Machine;
import meridian.base.Ticker;
import picocli.CommandLine.Option;

/** The option {@code --no-wait} of a command whose change takes a while. */
public final class Waiting {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

    @Option(names = "--no-wait", description = "Return as soon as the cluster has accepted the change.")
    private boolean skipped;

    public boolean isSkipped() {
        return skipped;
    }

    /** Reads the progress of a change. The change outlasts an election or a restart of the node, so the read is repeated meanwhile. */
    public static <T> T poll(Supplier<T> read, Screen screen) {
        return poll(read, screen, Machine.ticker());
    }

    static <T> T poll(Supplier<T> read, Screen screen, Ticker ticker) {
        long began = ticker.nanos();
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                return read.get();
            } catch (Failure e) {
                if (!e.isTemporary()
                        || ticker.since(began).compareTo(OUTAGE_MAX) > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (isFirst) {
                    screen.remark("Trying again after an error: " + e.getMessage());
                }
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    /**
     * Polls a state and reports each new activity, until there is none. Returns the last state.
     *
     * @param pending a sentence on what is still happening, or an empty text to wait silently
     * @param stepTimeout how long one activity may last
     */
    public <T> T follow(Supplier<T> state, Function<T, Optional<String>> pending, Duration stepTimeout, Screen screen) {
        String shown = "";
        long began = Machine.ticker().nanos();
        long changed = began;
        while (true) {
            T now = poll(state, screen);
            Optional<String> activity =
                    skipped ? Optional.empty() : pending.apply(now).map(Text::printable);
            if (activity.isEmpty()) {
                return now;
            }
            if (!activity.get().equals(shown) || shown.isEmpty()) {
                shown = activity.get();
                changed = Machine.ticker().nanos();
                Optional.of(shown).filter(text -> !text.isEmpty()).ifPresent(screen::remark);
            } else if (Machine.ticker().since(changed).compareTo(stepTimeout) > 0) {
                throw new Failure("There is no progress, but what was accepted stays in effect. " + shown);
            }
            LockSupport.parkNanos(intervalAfter(Machine.ticker().since(began)).toNanos());
        }
    }

    /** Each poll is a new connection, and with TLS a handshake, so a long wait polls less often. */
    static Duration intervalAfter(Duration waited) {
        return Duration.ofMillis(Math.clamp(waited.toMillis() / 20, INTERVAL_MIN.toMillis(), INTERVAL_MAX.toMillis()));
    }
}
