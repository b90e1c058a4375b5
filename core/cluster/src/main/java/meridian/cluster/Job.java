package meridian.cluster;

import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import meridian.base.Backoff;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A task that is repeated, never twice at a time. After a failure it is retried with back-off. */
public final class Job implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Job.class);
    private static final Duration LEADER_POLL = Duration.ofMillis(500);
    private static final Duration RETRY_MIN = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofSeconds(10);

    /** An election makes a run or two fail. */
    private static final int FAILURES_REPORTED = 3;

    private final String component;
    private final String name;
    private final Leadership leadership;
    private final Jobs.LeaderTask task;
    private final JobScheduler scheduler;
    private final Backoff backoff;
    private final Counter succeeded;
    private final Counter failed;

    private Duration interval;
    private @Nullable Future<?> timer;
    private @Nullable Thread worker;

    /** Leader term of the run in progress. */
    private OptionalLong term = OptionalLong.empty();

    private boolean triggered;
    private boolean closed;
    private int failures;
    private String error = "";

    /**
     * @param term empty while the job must not run
     * @param announced whether {@link JobScheduler#roleChanged} reports a new term, so that a follower need not poll
     */
    record Leadership(Supplier<OptionalLong> term, boolean announced) {}

    Job(
            String component,
            String name,
            Duration interval,
            Leadership leadership,
            Jobs.LeaderTask task,
            JobScheduler scheduler) {
        this.component = component;
        this.name = name;
        this.interval = interval;
        this.leadership = leadership;
        this.task = task;
        this.scheduler = scheduler;
        this.backoff = new Backoff(RETRY_MIN, RETRY_MAX, scheduler.randomness());
        this.succeeded = scheduler.runs(component, name, "ok");
        this.failed = scheduler.runs(component, name, "failed");
    }

    /** Schedules a run as soon as possible, even if one is in progress. Does not block. */
    public synchronized void trigger() {
        triggered = true;
        if (term.isEmpty()) {
            schedule(Duration.ZERO);
        }
    }

    /** Takes effect when the next run ends. */
    public synchronized void setInterval(Duration next) {
        interval = next;
    }

    private void schedule(Duration delay) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = closed ? null : scheduler.after(delay, this::tick);
    }

    /** Begins a run, or interrupts one whose leadership has ended. */
    private void tick() {
        OptionalLong current = OptionalLong.empty();
        boolean polls = !leadership.announced;
        try {
            current = leadership.term.get();
        } catch (RuntimeException e) {
            // A group that is being closed or replaced may throw, and no role change need follow.
            LOG.debug("Failed to get the leader for job {} of {}", name, component, e);
            polls = true;
        }
        tick(current, polls);
    }

    private synchronized void tick(OptionalLong current, boolean polls) {
        if (closed) {
            return;
        }
        if (term.isPresent()) {
            if (!term.equals(current) && worker != null) {
                worker.interrupt();
            }
        } else if (current.isPresent()) {
            term = current;
            triggered = false;
            scheduler.execute(() -> run(current.getAsLong()));
        } else {
            failures = 0;
            if (!polls) {
                scheduler.awaitRoleChange(this);
                return;
            }
        }
        schedule(LEADER_POLL);
    }

    private void run(long inTerm) {
        Throwable failure = null;
        try {
            if (enter()) {
                task.run(inTerm);
            }
        } catch (ExecutionException e) {
            failure = Objects.requireNonNullElse(e.getCause(), e);
        } catch (InterruptedException | RuntimeException | Error e) {
            Tasks.report(e);
            failure = e;
        } finally {
            leave(failure);
        }
    }

    private synchronized boolean enter() {
        worker = Thread.currentThread();
        return !closed;
    }

    private synchronized void leave(@Nullable Throwable failure) {
        worker = null;
        term = OptionalLong.empty();
        notifyAll();
        if (Thread.interrupted() || failure instanceof InterruptedException || closed) {
            schedule(LEADER_POLL);
        } else if (failure == null) {
            succeeded.increment();
            failures = 0;
            schedule(triggered ? Duration.ZERO : interval);
        } else {
            failed.increment();
            error = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
            Duration pause = backoff.pause(++failures);
            LOG.atLevel(failures == FAILURES_REPORTED ? Level.WARN : Level.DEBUG)
                    .setCause(failure)
                    .log(
                            "Job {} of {} has failed {} times; retrying in {} ms",
                            name,
                            component,
                            failures,
                            pause.toMillis());
            schedule(pause);
        }
    }

    String name() {
        return name;
    }

    synchronized Optional<String> error() {
        return failures >= FAILURES_REPORTED && !closed ? Optional.of(error) : Optional.empty();
    }

    synchronized boolean isClosed() {
        return closed && term.isEmpty();
    }

    /** Cancels the job without waiting for the run in progress. */
    public synchronized void cancel() {
        closed = true;
        schedule(Duration.ZERO);
        if (worker != null) {
            worker.interrupt();
        }
    }

    /** Returns when no run is in progress, so that what the task uses can be closed. The task must not call it. */
    @Override
    public synchronized void close() {
        cancel();
        boolean interrupted = false;
        while (term.isPresent()) {
            try {
                wait();
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
