package meridian.command;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Machine;
import picocli.CommandLine.Option;

/** The option {@code --no-wait} of a command whose change takes a while. */
public final class Waiting {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    @Option(names = "--no-wait", description = "Return as soon as the cluster has accepted the change.")
    private boolean skipped;

    public boolean isSkipped() {
        return skipped;
    }

    /**
     * Polls a state and reports each new activity, until there is none. Returns the last state.
     *
     * @param pending a sentence on what is still happening, or an empty text to wait silently
     * @param stepTimeout how long one activity may last
     */
    public <T> T follow(Supplier<T> state, Function<T, Optional<String>> pending, Duration stepTimeout, Screen screen) {
        String shown = "";
        for (long changed = 0; ; LockSupport.parkNanos(INTERVAL.toNanos())) {
            T now = state.get();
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
        }
    }
}
