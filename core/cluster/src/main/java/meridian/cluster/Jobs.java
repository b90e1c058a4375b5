package meridian.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import meridian.raft.Replicator;
import meridian.raft.Role;

/** The background jobs of one component. The node closes them before the component. */
public final class Jobs implements AutoCloseable {
    /** The interval of a job that runs again only when it is triggered, or after a failure. */
    public static final Duration UNTIL_TRIGGERED = Duration.ofDays(36_500);

    private final String component;
    private final JobScheduler scheduler;
    private final Supplier<Replicator.Status> defaultGroup;
    private final Set<Job> jobs = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** One run of a job, which may block. It is interrupted when it has to stop. */
    @FunctionalInterface
    public interface Task {
        void run() throws InterruptedException, ExecutionException;
    }

    /**
     * One run of a job on the leader, which may block. A former leader may still be running it, so its writes need a condition or the
     * term.
     */
    @FunctionalInterface
    public interface LeaderTask {
        /** @param term a fencing token: greater for each new leader */
        void run(long term) throws InterruptedException, ExecutionException;
    }

    public Jobs(String component, JobScheduler scheduler, Supplier<Replicator.Status> defaultGroup) {
        this.component = component;
        this.scheduler = scheduler;
        this.defaultGroup = defaultGroup;
    }

    /** Runs a task on this node: now, and then with this pause between runs. */
    public Job every(String name, Duration interval, Task task) {
        return start(name, interval, () -> OptionalLong.of(0), _ -> task.run());
    }

    /** As {@link #every}, but only while this node leads the default space. */
    public Job onLeader(String name, Duration interval, LeaderTask task) {
        return start(name, interval, new Job.Leadership(() -> term(defaultGroup.get()), true), task);
    }

    /** As above, for the leader of another group. */
    public Job onLeader(String name, Duration interval, Supplier<Replicator.Status> group, LeaderTask task) {
        return start(name, interval, () -> term(group.get()), task);
    }

    private static OptionalLong term(Replicator.Status group) {
        return group.role() == Role.LEADER ? OptionalLong.of(group.term()) : OptionalLong.empty();
    }

    Job start(String name, Duration interval, Supplier<OptionalLong> term, LeaderTask task) {
        return start(name, interval, new Job.Leadership(term, false), task);
    }

    Job start(String name, Duration interval, Job.Leadership leadership, LeaderTask task) {
        Job job = new Job(component, name, interval, leadership, task, scheduler);
        jobs.removeIf(Job::isClosed);
        jobs.add(job);
        if (closed) {
            job.close();
        }
        job.trigger();
        return job;
    }

    /** The last error of each job that keeps failing, by the job's name. */
    public Map<String, String> errors() {
        Map<String, String> errors = new TreeMap<>();
        jobs.forEach(job -> job.error().ifPresent(error -> errors.put(job.name(), error)));
        return errors;
    }

    @Override
    public void close() {
        closed = true;
        jobs.forEach(Job::cancel);
        jobs.forEach(Job::close);
    }
}
