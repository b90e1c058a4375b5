package meridian.cluster;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import meridian.base.Randomness;
import meridian.server.Tasks;

/** The threads of all jobs of a node: one timer, and a worker for each job that is running. */
public final class JobScheduler implements AutoCloseable {
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Tasks.threads("job-timer"));

    /** Not virtual: RocksDB and file I/O would pin their carriers. */
    private final ExecutorService workers = Executors.newCachedThreadPool(Tasks.threads("job-"));

    /** The jobs that wait for this node to lead the default space. Confined to the timer. */
    private final Set<Job> standby = new HashSet<>();

    private final MeterRegistry meters;
    private final Randomness randomness;

    public JobScheduler(MeterRegistry meters, Randomness randomness) {
        this.meters = meters;
        this.randomness = randomness;
        timer.setRemoveOnCancelPolicy(true);
    }

    Future<?> after(Duration delay, Runnable action) {
        return timer.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Call on the timer's thread. */
    void awaitRoleChange(Job job) {
        standby.removeIf(Job::isClosed);
        standby.add(job);
    }

    /** Call when this node's role in the default space has changed. Does not block. */
    public void roleChanged() {
        timer.execute(() -> {
            standby.forEach(Job::trigger);
            standby.clear();
        });
    }

    void execute(Runnable work) {
        workers.execute(work);
    }

    Randomness randomness() {
        return randomness;
    }

    Counter runs(String component, String job, String result) {
        return Counter.builder("meridian.job.runs")
                .description("Runs of background jobs on this node")
                .tags("component", component, "task", job, "result", result)
                .register(meters);
    }

    /** Call after all jobs are closed. */
    @Override
    public void close() {
        timer.shutdownNow();
        workers.shutdownNow();
    }
}
