package meridian.deploy.spec;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import meridian.autoscale.policy.Schedule;
import meridian.autoscale.spec.ProcessSpec;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A job of an application. It is stored as JSON.
 *
 * @param schedule empty if it runs only on demand
 * @param startingDeadlineMillis a run that cannot start within this time is missed
 */
public record Job(
        ProcessSpec process,
        List<String> regions,
        String schedule,
        String timezone,
        Overlap overlap,
        int retries,
        long timeoutMillis,
        long startingDeadlineMillis) {
    public static final Duration STARTING_DEADLINE = Duration.ofMinutes(5);

    /** Says what happens when a run is due while another is active. */
    public enum Overlap {
        /** The new run is skipped. */
        FORBID,
        /** The active run is stopped first. */
        REPLACE,
        ALLOW
    }

    static Job read(Fields fields, List<String> regions) {
        return new Job(
                Program.read(fields, false),
                Program.regions(fields, regions),
                fields.optional("schedule", Timetable.KIND, "When it runs (default: only on demand).")
                        .orElse(""),
                fields.value("timezone", Schedule.ZONE, "UTC", "The time zone of the schedule.")
                        .getId(),
                fields.value(
                        "overlap",
                        Kind.oneOf(Overlap.class),
                        "forbid",
                        "What happens when a run is due while another is active."),
                fields.value(
                        "retries",
                        Kinds.number("a whole number from 0 to 10", 0, 10),
                        "0",
                        "How often a run is repeated after it has failed or was lost."),
                fields.value("timeout", Kinds.PERIOD, "1h", "A run is stopped after this time.")
                        .toMillis(),
                fields.value(
                                "starting-deadline",
                                Kinds.PERIOD,
                                STARTING_DEADLINE.toMinutes() + "m",
                                "A run that cannot start within this time is missed.")
                        .toMillis());
    }

    public Job with(ProcessSpec other) {
        return new Job(other, regions, schedule, timezone, overlap, retries, timeoutMillis, startingDeadlineMillis);
    }

    public Optional<Timetable> timetable() {
        return Optional.of(schedule)
                .filter(text -> !text.isEmpty())
                .map(text -> Timetable.parse(text, ZoneId.of(timezone)));
    }
}
