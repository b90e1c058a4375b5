package meridian.deploy.spec;

import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.autoscale.policy.Schedule;
import meridian.run.ProcessSpec;
import meridian.run.ReleaseProcess;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/**
 * A job of an application. It is stored as JSON.
 *
 * @param schedule empty if it runs only on demand
 * @param startingDeadlineMillis a run that cannot start within this time is missed
 * @param near null unless it prefers the region of a database
 */
public record Job(
        ReleaseProcess process,
        List<String> regions,
        String schedule,
        String timezone,
        Overlap overlap,
        int retries,
        long timeoutMillis,
        long startingDeadlineMillis,
        @Nullable Near near) {
    public static final Duration STARTING_DEADLINE = Duration.ofMinutes(5);

    /** Says what happens when a run is due while another is active. */
    public enum Overlap {
        /** The new run is skipped. */
        FORBID,
        /** The active run is stopped first. */
        REPLACE,
        ALLOW
    }

    /** Returns the job for each name, since its keys are read before that is known. */
    static Function<String, Job> read(Fields fields, String application, List<String> inherited) {
        Program program = Program.read(fields, ProcessSpec.Role.JOB, application);
        List<String> regions = Program.regions(fields, inherited);
        Near near = Near.read(fields, regions);
        String schedule = fields.optional("schedule", Timetable.KIND, "When it runs (default: only on demand).")
                .orElse("");
        ZoneId zone = fields.value("timezone", Schedule.ZONE, "UTC", "The time zone of the schedule.");
        Overlap overlap = fields.value(
                "overlap",
                Kind.oneOf(Overlap.class),
                "forbid",
                "What happens when a run is due while another is active.");
        int retries = fields.value(
                "retries",
                Kinds.number("a whole number from 0 to 10", 0, 10),
                "0",
                "How often a run is repeated after it has failed or was lost.");
        Duration timeout = fields.value("timeout", Kinds.PERIOD, "1h", "A run is stopped after this time.");
        Duration deadline = fields.value(
                "starting-deadline",
                Kinds.PERIOD,
                STARTING_DEADLINE.toMinutes() + "m",
                "A run that cannot start within this time is missed.");
        return name -> new Job(
                program.named(application, name),
                regions,
                schedule,
                zone.getId(),
                overlap,
                retries,
                timeout.toMillis(),
                deadline.toMillis(),
                near);
    }

    public Job with(ReleaseProcess other) {
        return new Job(
                other, regions, schedule, timezone, overlap, retries, timeoutMillis, startingDeadlineMillis, near);
    }

    Job in(List<String> others) {
        return new Job(
                process, others, schedule, timezone, overlap, retries, timeoutMillis, startingDeadlineMillis, near);
    }

    Job onlyIn(String region) {
        return new Job(
                process,
                List.of(region),
                schedule,
                timezone,
                overlap,
                retries,
                timeoutMillis,
                startingDeadlineMillis,
                null);
    }

    public Optional<Timetable> timetable() {
        return schedule.isEmpty() ? Optional.empty() : Optional.of(Timetable.parse(schedule, ZoneId.of(timezone)));
    }
}
