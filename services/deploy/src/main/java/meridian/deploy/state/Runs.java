package meridian.deploy.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The runs of one job or service. They share a row with the position in the schedule, so that one transaction creates a run and marks its
 * time as used.
 *
 * @param schedule with its time zone; the position starts anew when it changes
 * @param scheduledMillis all times up to this one have had their run
 * @param runs the oldest first
 */
public record Runs(String schedule, long scheduledMillis, List<Run> runs) {
    public static final Runs NONE = new Runs("", 0, List.of());

    private static final int ENDED_KEPT = 30;

    public Runs at(String text, long millis) {
        return new Runs(text, millis, runs);
    }

    /** Numbers the run, and drops the oldest that have ended. The last missed one stays, since the status reports it for a day. */
    public Runs add(Run run) {
        List<Run> next = new ArrayList<>(runs);
        List<Run> ended = new ArrayList<>(runs);
        ended.removeIf(each -> each.state().isActive());
        runs.reversed().stream()
                .filter(each -> each.state() == Run.State.MISSED)
                .findFirst()
                .ifPresent(ended::remove);
        next.removeAll(ended.subList(0, Math.max(0, ended.size() - ENDED_KEPT + 1)));
        next.add(run.numbered(runs.isEmpty() ? 1 : runs.getLast().number() + 1));
        return new Runs(schedule, scheduledMillis, next);
    }

    public Runs map(UnaryOperator<Run> change) {
        return new Runs(schedule, scheduledMillis, runs.stream().map(change).toList());
    }

    public Optional<Run> find(long number) {
        return runs.stream().filter(each -> each.number() == number).findFirst();
    }

    /** Returns when a run has last changed its state; 0 if there is none. */
    long changedMillis() {
        return runs.stream().mapToLong(Run::changedMillis).max().orElse(0);
    }

    public List<Run> active() {
        return runs.stream().filter(each -> each.state().isActive()).toList();
    }

    /** Returns whether the newest run that was neither skipped nor is active has not succeeded. */
    public boolean hasLastFailed() {
        return runs.reversed().stream()
                .map(Run::state)
                .filter(state -> !state.isActive() && state != Run.State.SKIPPED)
                .findFirst()
                .filter(Run.State::isFailure)
                .isPresent();
    }
}
