package meridian.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import meridian.base.OnDemandTimer;
import meridian.server.Tasks;

/** One timer for the heartbeats of all idle groups. They are sent together, so a link can write them in one batch. */
final class SharedHeartbeats {
    private static final ScheduledExecutorService THREAD =
            Executors.newSingleThreadScheduledExecutor(Tasks.threads("raft-heartbeat"));
    private static final Map<Long, SharedHeartbeats> BY_INTERVAL = new ConcurrentHashMap<>();

    private final Set<Runnable> senders = ConcurrentHashMap.newKeySet();
    private final OnDemandTimer timer;

    /** @param delayed runs a task after one interval */
    SharedHeartbeats(Executor delayed) {
        this.timer = new OnDemandTimer(delayed, () -> {
            senders.forEach(Runnable::run);
            return !senders.isEmpty();
        });
    }

    static SharedHeartbeats every(long millis) {
        return BY_INTERVAL.computeIfAbsent(
                millis, _ -> new SharedHeartbeats(task -> THREAD.schedule(task, millis, MILLISECONDS)));
    }

    /** @param sender must not block or throw */
    void add(Runnable sender) {
        senders.add(sender);
        timer.start();
    }

    void remove(Runnable sender) {
        senders.remove(sender);
    }
}
