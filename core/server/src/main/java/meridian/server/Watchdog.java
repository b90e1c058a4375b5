package meridian.server;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects stuck threads: it gives each watched executor an empty task, and counts the polls until that has run. */
public final class Watchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);

    /** In polls, not in time: a pause of the whole process must not count. */
    private static final int STUCK_POLLS = 7;

    private final Set<Probe> probes = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Tasks.threads("watchdog"));

    private record Probe(
            String component,
            String name,
            ExecutorService executor,

            AtomicInteger pendingPolls,
            AtomicReference<@Nullable Thread> lastThread) {
        void respond() {
            lastThread.set(Thread.currentThread());
            pendingPolls.set(0);
        }

        Throwable stack() {
            Throwable stack = new Throwable("its stack");
            stack.setStackTrace(Optional.ofNullable(lastThread.get())
                    .map(Thread::getStackTrace)
                    .orElse(new StackTraceElement[0]));
            return stack;
        }

        boolean isStuck() {
            return pendingPolls.get() > STUCK_POLLS;
        }
    }

    public Watchdog(Duration pollInterval) {
        thread.scheduleWithFixedDelay(
                () -> probes.forEach(this::poll), pollInterval.toNanos(), pollInterval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Watches an executor until it is shut down. */
    public void watch(String component, String name, ExecutorService executor) {

        probes.add(new Probe(component, name, executor, new AtomicInteger(), new AtomicReference<>()));
    }

    private void poll(Probe probe) {
        int polls = probe.pendingPolls.getAndIncrement();
        try {
            if (probe.executor.isShutdown()) {
                probes.remove(probe);
            } else if (polls == 0) {
                probe.executor.execute(probe::respond);
            } else if (polls == STUCK_POLLS) {
                LOG.error("Thread {} of {} is stuck", probe.name, probe.component, probe.stack());
            }

        } catch (RejectedExecutionException _) {
            probes.remove(probe);
        } catch (RuntimeException e) {
            LOG.warn("Failed to poll thread {}", probe.name, e);
        }
    }

    /** An error message for each component that has a stuck thread. */
    public Map<String, String> errors() {
        Map<String, String> errors = new TreeMap<>();
        probes.stream()
                .filter(Probe::isStuck)
                .forEach(probe -> errors.put(probe.component, "its thread " + probe.name + " is stuck"));
        return errors;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
