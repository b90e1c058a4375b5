package meridian.autoscale.policy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** How the size of a target follows its signals. */
public record Policy(
        int min,
        int max,
        List<Signal> signals,
        List<Schedule> schedules,
        Optional<Forecast.Settings> forecast,
        Duration window,
        double burstThreshold,
        Duration idleTimeout,
        Behavior up,
        Behavior down) {
    static final Kind<Integer> SIZE = Kinds.number("a whole number from 0 to 1000", 0, 1000);

    private static final int SIGNALS_MAX = 8;
    private static final int SCHEDULES_MAX = 16;
    private static final int SUBJECT_LENGTH_MAX = 2_000;

    /** Records a problem of a key unless the condition holds. */
    public interface Check {
        void require(boolean holds, String key, String problem);
    }

    /** The damping of one direction. Within a period the size changes by at most the larger of the two steps. */
    public record Behavior(Duration stabilization, double tolerance, int step, int stepPercent, Duration period) {
        private static Behavior read(Fields fields, String stabilization, String stepPercent) {
            return new Behavior(
                    fields.value(
                            "stabilization",
                            Kinds.PERIOD_OR_NONE,
                            stabilization,
                            "How long a change must have been recommended."),
                    fields.value(
                                    "tolerance",
                                    Kinds.PERCENT,
                                    "10",
                                    "A deviation from the target that is ignored, in percent.")
                            / 100.0,
                    fields.value("step", SIZE, "4", "The largest change per period, unless step-percent allows more."),
                    fields.value("step-percent", SIZE, stepPercent, "The largest change per period, in percent."),
                    fields.value("period", Kinds.PERIOD, "5s", "The period of the step limits."));
        }

        int stepFrom(int size) {
            return Math.max(step, Math.ceilDiv(size * stepPercent, 100));
        }
    }

    /** @param restarts whether each change interrupts the workload, so that changes should be rare */
    public static Policy read(Fields fields, boolean restarts) {
        return read(fields, restarts, false);
    }

    /** Reads the policy of an application's service. Its maximum is optional, and its signals may refer to the service itself. */
    public static Policy readOfService(Fields fields) {
        return read(fields, false, true);
    }

    private static Policy read(Fields fields, boolean restarts, boolean ofService) {
        int min = fields.value("min", SIZE, "1", "The minimum size in each region; 0 allows scaling to zero.");
        return new Policy(
                min,
                ofService
                        ? fields.optional(
                                        "max", SIZE, "The maximum size in each region (default: min, and at least 1).")
                                .orElse(Math.max(1, min))
                        : fields.required("max", SIZE, "The maximum size in each region."),
                fields.group(
                        "signals",
                        signals -> Signal.readAll(signals, ofService),
                        "Target tracking. The signal that needs the most instances decides."),
                fields.groups("schedules", Schedule::read, "Higher minimums at certain times."),
                fields.groupOrSwitch(
                        "forecast", Forecast.Settings::read, "Adds capacity ahead of a daily or weekly pattern."),
                fields.value("window", Kinds.PERIOD, "10s", "The time constant of the demand's moving average."),
                fields.value(
                        "burst-threshold",
                        Kinds.FACTOR,
                        "1.25",
                        "A demand of this multiple of the size, and at least one more, is not averaged."),
                fields.value(
                        "idle-timeout",
                        Kinds.PERIOD,
                        "5m",
                        "With min 0: the last instance stops after this time without load."),
                fields.group(
                        "scale-up", up -> Behavior.read(up, restarts ? "1m" : "0s", "200"), "Damping of increases."),
                fields.group(
                        "scale-down",
                        down -> Behavior.read(down, restarts ? "10m" : "1m", "50"),
                        "Damping of decreases."));
    }

    /** Checks the rules that concern several keys. */
    public void validate(Check check) {
        check.require(max >= Math.max(1, min), "max", "must be at least 1, and at least min");
        check.require(signals.size() <= SIGNALS_MAX, "signals", "at most " + SIGNALS_MAX + " are allowed");
        check.require(
                signals.stream().allMatch(each -> each.subject().length() <= SUBJECT_LENGTH_MAX),
                "signals",
                "a key or a query is too long");
        check.require(schedules.size() <= SCHEDULES_MAX, "schedules", "at most " + SCHEDULES_MAX + " are allowed");
        check.require(schedules.stream().allMatch(each -> each.min() <= max), "schedules", "a min exceeds max");
        check.require(forecast.isEmpty() || !signals.isEmpty(), "forecast", "needs a signal");
        boolean canWake = signals.isEmpty()
                || signals.stream().anyMatch(each -> !each.type().isOfDriver());
        check.require(min > 0 || canWake, "min", "0 needs a signal that works without an instance");
    }

    public boolean has(Signal.Type type) {
        return signals.stream().anyMatch(each -> each.type() == type);
    }

    /** Returns the policy of a service with its signals {@link Signal#of bound} to that service. */
    public Policy of(String application, String service) {
        List<Signal> bound =
                signals.stream().map(each -> each.of(application, service)).toList();
        return new Policy(min, max, bound, schedules, forecast, window, burstThreshold, idleTimeout, up, down);
    }

    /** The largest minimum of the schedules that apply, or 0. */
    public int scheduled(long unixMillis) {
        return schedules.stream()
                .filter(each -> each.appliesAt(unixMillis))
                .mapToInt(Schedule::min)
                .max()
                .orElse(0);
    }
}
