package meridian.deploy.run;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Formats;
import meridian.deploy.spec.Job;
import meridian.deploy.spec.Timetable;
import meridian.deploy.state.Run;
import meridian.deploy.state.Runs;

/**
 * Decides on the runs of one job or service: which are due, where they start, and which are lost. It is a pure function of its
 * components.
 *
 * @param job empty for a service, and for a job that has left the file
 * @param release the current one
 * @param millis the time of day
 */
public record RunPlan(Optional<Job> job, int release, long millis, Duration lease, Nodes nodes) {
    private static final int ACTIVE_MAX = 10;
    private static final int MISSED_COUNTED_MAX = 1000;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    /** Tells the plan which nodes are down, and which can start a run. */
    public interface Nodes {
        /** Returns the nodes that could start a run now, the best first. */
        List<String> candidates(Run run);

        boolean isDown(String node);

        /** Returns whether the lease of an unreachable run has certainly expired. */
        boolean hasExpired(Run run);
    }

    public Runs next(Runs before) {
        Runs runs = before.map(this::supervise);
        runs = job.isPresent() ? retry(schedule(runs, job.get()), job.get()) : runs.at("", 0);
        boolean isExclusive =
                job.filter(each -> each.overlap() != Job.Overlap.ALLOW).isPresent();
        List<Run> active = runs.active();
        return runs.map(run ->
                run.state() == Run.State.PENDING && (!isExclusive || run.equals(active.getFirst())) ? place(run) : run);
    }

    private Run supervise(Run run) {
        return switch (run.state()) {
            case PENDING ->
                millis - run.changedMillis() > run.limits().startingDeadlineMillis()
                        ? run.enter(
                                Run.State.MISSED,
                                millis,
                                "no node could start it within "
                                        + Formats.duration(run.limits().startingDeadlineMillis()))
                        : run;
            case RUNNING, STOPPING ->
                nodes.isDown(run.node())
                        ? run.enter(Run.State.UNREACHABLE, millis, "the cluster has lost " + run.node())
                        : run;
            case UNREACHABLE ->
                nodes.hasExpired(run)
                        ? run.enter(Run.State.LOST, millis, "its outcome is unknown: " + run.message())
                        : run;
            case SUCCEEDED, CANCELLED, SKIPPED, MISSED, FAILED, TIMED_OUT, LOST -> run;
        };
    }

    /** Only the newest time that is due gets a run. Earlier ones are reported together as missed. */
    private Runs schedule(Runs runs, Job spec) {
        String schedule = spec.schedule().isEmpty() ? "" : spec.schedule() + " " + spec.timezone();
        if (!schedule.equals(runs.schedule())) {
            return runs.at(schedule, millis);
        }
        Timetable times = spec.timetable().orElse(_ -> Long.MAX_VALUE);
        long earliestInTime = millis - spec.startingDeadlineMillis();
        long first = times.next(runs.scheduledMillis());
        long due = 0;
        int count = 0;
        for (long time = first; time <= millis; count++) {
            due = time;
            time = times.next(count < MISSED_COUNTED_MAX ? time : Math.max(time, earliestInTime));
        }
        if (count == 0) {
            return runs;
        }
        boolean isInTime = due >= earliestInTime;
        int missed = isInTime ? count - 1 : count;
        Runs next = runs.at(schedule, millis);
        if (missed > 0) {
            String number = (missed >= MISSED_COUNTED_MAX ? "at least " : "") + Formats.count(missed, "scheduled run");
            next = next.add(pending(Run.Trigger.SCHEDULE, spec, first)
                    .enter(Run.State.MISSED, millis, "the cluster could not start " + number + " from this time on"));
        }
        return isInTime ? admit(next, pending(Run.Trigger.SCHEDULE, spec, due)) : next;
    }

    public Run pending(Run.Trigger trigger, Job spec, long dueMillis) {
        return Run.pending(
                trigger,
                release,
                List.of(),
                new Run.Limits(spec.startingDeadlineMillis(), spec.timeoutMillis(), lease.toMillis()),
                dueMillis);
    }

    /** Adds a run by the job's policy for overlaps; as skipped if that forbids it. */
    public Runs admit(Runs runs, Run run) {
        Job.Overlap overlap = job.map(Job::overlap).orElse(Job.Overlap.ALLOW);
        if (overlap == Job.Overlap.REPLACE) {
            return runs.map(each -> each.cancelled(millis, "a newer run has replaced it"))
                    .add(run);
        }
        int active = runs.active().size();
        boolean isSkipped = active >= (overlap == Job.Overlap.FORBID ? 1 : ACTIVE_MAX);
        return runs.add(
                isSkipped
                        ? run.enter(
                                Run.State.SKIPPED,
                                millis,
                                active == 1 ? "another run is active" : active + " other runs are active")
                        : run);
    }

    /** Repeats the newest run that has started, unless another is active. */
    private Runs retry(Runs runs, Job spec) {
        return runs.runs().reversed().stream()
                .filter(run -> run.state() != Run.State.SKIPPED)
                .findFirst()
                .filter(run -> run.state().isFailure() && !run.hasInput())
                .filter(run -> run.startedMillis() > 0 && run.attempt() <= spec.retries())
                .filter(run -> runs.active().isEmpty() && millis - run.changedMillis() >= RETRY_DELAY.toMillis())
                .map(run -> runs.add(run.repeated(release, millis)))
                .orElse(runs);
    }

    /** A node starts a run only after a transaction has changed it from pending to running, so a pending one can be moved. */
    private Run place(Run run) {
        List<String> candidates = nodes.candidates(run);
        return candidates.contains(run.node())
                ? run
                : run.on(candidates.stream().findFirst().orElse(""));
    }
}
