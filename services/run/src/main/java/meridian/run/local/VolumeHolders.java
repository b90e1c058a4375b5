package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import meridian.base.Ticker;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.component.NodeContext;
import meridian.run.ProcessSpec;
import meridian.run.ReleaseInputs;
import meridian.run.VolumeName;
import meridian.run.local.VolumeFiles.Folder;
import meridian.server.Refusal;

/**
 * The instances on this node that have volumes. Each runs under a lease, which the runner enforces. So once a volume's row no longer
 * allows the instance, it ends in a known time, even if this node is cut off or suspended.
 */
final class VolumeHolders {
    private static final int RENEWALS_PER_LEASE = 6;
    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(30);

    private final NodeContext node;
    private final Runner runner;
    private final VolumeRows rows;
    private final CompletableFuture<Job> renewals = new CompletableFuture<>();

    /** The ids of the copies that each has. */
    private final Map<RunnerSession, Map<VolumeName, Long>> holders = new ConcurrentHashMap<>();

    /** An application's lock is held while one of its instances starts or is paused. */
    private final Map<String, ReentrantLock> locks = new ConcurrentHashMap<>();

    private final Set<VolumeName> paused = ConcurrentHashMap.newKeySet();

    VolumeHolders(NodeContext node, Runner runner, VolumeRows rows) {
        this.node = node;
        this.runner = runner;
        this.rows = rows;
        renewals.complete(node.jobs().every("volume-leases", Jobs.UNTIL_TRIGGERED, this::renew));
    }

    private ReentrantLock lockOf(VolumeName name) {
        return locks.computeIfAbsent(name.application(), _ -> new ReentrantLock());
    }

    Duration lease() {
        return node.services().use(ReleaseInputs.class).volumeLease();
    }

    /** Completes a request to run a process with its volumes, and sends it. */
    RunnerSession start(RunnerRequest request, Map<VolumeName, ProcessSpec.Storage.Mount> volumes)
            throws InterruptedException {
        ReentrantLock starting = lockOf(volumes.keySet().iterator().next());
        starting.lockInterruptibly();
        try {
            Refusal.unless(catchUp(), UNAVAILABLE, "its node could not confirm that it has the volume");
            request.add("lease-seconds", lease().toSeconds());
            Map<VolumeName, Long> ids = new HashMap<>();
            volumes.forEach((name, mount) -> {
                VolumeRows.Copy copy = rows.copy(name)
                        .get()
                        .filter(each -> isHere(each) && each.intent() == VolumeRows.Intent.KEEP)
                        .orElseThrow(() -> new Refusal(REFUSED, "its node no longer has the volume " + name.name()));
                ids.put(name, copy.id());
                request.add("volume", new Folder(name, copy.id()), mount.path());
            });
            RunnerSession session = runner.start(request.add("start"));
            holders.put(session, ids);
            session.onExit().thenRun(() -> holders.remove(session));
            renewals.join().trigger();
            return session;
        } finally {
            starting.unlock();
        }
    }

    private boolean isHere(VolumeRows.Copy copy) {
        return copy.node().equals(node.cluster().self().node().name());
    }

    /** Returns whether the rows are now recent enough to renew a lease by them. See {@link LocalExecution#timeToEnd}. */
    private boolean catchUp() {
        Ticker ticker = node.environment().ticker();
        long begun = ticker.nanos();
        node.state().catchUp();
        return ticker.since(begun).compareTo(lease().dividedBy(2)) < 0;
    }

    private void renew() {
        if (holders.isEmpty()) {
            renewals.join().setInterval(Jobs.UNTIL_TRIGGERED);
            return;
        }
        renewals.join().setInterval(lease().dividedBy(RENEWALS_PER_LEASE));
        if (catchUp()) {
            holders.forEach((session, ids) -> {
                if (ids.entrySet().stream().allMatch(each -> mayKeep(each.getKey(), each.getValue()))) {
                    session.send(new RunnerRequest("renew", ""));
                }
            });
        }
    }

    private boolean mayKeep(VolumeName name, long id) {
        return rows.copy(name)
                .get()
                .filter(copy -> isHere(copy) && copy.id() == id && !copy.isReleased())
                .isPresent();
    }

    boolean isHeld(VolumeName name) {
        return holders.values().stream().anyMatch(ids -> ids.containsKey(name));
    }

    /** Returns whether no instance has the volume, nor can start by an older row than the cluster has now. */
    boolean confirmRelease(VolumeName name) {
        ReentrantLock starting = lockOf(name);
        if (!starting.tryLock()) {
            return false;
        }
        try {
            return !isHeld(name);
        } finally {
            starting.unlock();
        }
    }

    boolean isPaused(Set<VolumeName> names) {
        return names.stream().anyMatch(paused::contains);
    }

    void pause(VolumeName name, VolumeFiles.Interruptible action) throws InterruptedException {
        ReentrantLock starting = lockOf(name);
        starting.lockInterruptibly();
        paused.add(name);
        Collection<RunnerSession> sessions = holders.entrySet().stream()
                .filter(each -> each.getValue().containsKey(name))
                .map(Map.Entry::getKey)
                .toList();
        try {
            for (RunnerSession session : sessions) {
                Refusal.unless(
                        session.ask("pause", "", PAUSE_TIMEOUT).join().isPresent() || !session.isAlive(),
                        REFUSED,
                        "the runner has failed to pause the instance");
            }
            action.run();
        } finally {
            sessions.forEach(session -> session.send(new RunnerRequest("resume", "")));
            paused.remove(name);
            starting.unlock();
        }
    }
}
