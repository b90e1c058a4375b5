package meridian.coordination.command;

import java.time.Duration;
import meridian.command.Failure;
import picocli.CommandLine.Option;

/** The session TTL option. */
final class TimeToLive {
    private static final int SECONDS_MIN = 5;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description =
                    "Session TTL: without a renewal for this long, the session expires and the next waiter takes over (default: ${DEFAULT-VALUE}).",
            defaultValue = "10")
    private int seconds;

    Duration duration() {
        if (seconds < SECONDS_MIN) {
            throw new Failure("--ttl " + seconds + " is too short to survive a change of the cluster's leader: give "
                    + SECONDS_MIN + " or more.");
        }
        return Duration.ofSeconds(seconds);
    }
}
