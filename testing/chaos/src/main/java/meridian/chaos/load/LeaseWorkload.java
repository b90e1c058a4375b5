package meridian.chaos.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.chaos.base.Folders;
import meridian.chaos.base.Threads;
import meridian.chaos.load.LeaseChecker.Calamity;
import meridian.testkit.Await;

/** Owners of leases with one key each, which renew them on any node until they revoke or abandon them. */
public final class LeaseWorkload implements Workload {
    private static final int OWNERS = 4;
    /** The minimum of leases that must expire, or the round proves nothing. */
    private static final int ENDS_MIN = 4;
    /** The leader's tick, a commit and the watch delivery, on a busy machine. */
    private static final Duration LATE_MAX = Duration.ofSeconds(10);

    private static final Duration HISTORY_MAX = Duration.ofSeconds(60);

    private final WorkloadContext stage;
    private final LeaseHistory notes = new LeaseHistory();
    private final List<StoreClient> connections;
    private final List<NodeWatcher> watchers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final long start;
    private String leftOver = "";
    private volatile boolean over;

    public LeaseWorkload(WorkloadContext stage) {
        this.stage = stage;
        this.connections = stage.connect();
        this.start = connections.getFirst().revision() + 1;
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        stage.endpoints().forEach(it -> watchers.add(new NodeWatcher(it, stage.own(), start)));
        for (int i = 0; i < OWNERS; i++) {
            LeaseOwner owner = new LeaseOwner(
                    stage.prefix() + i + "-",
                    notes,
                    connections,
                    stage.timeline(),
                    stage.randomness().fork(),
                    () -> over);
            threads.add(Thread.ofVirtual().start(owner));
        }
    }

    /** Stops all owners; returns when their keys are deleted, or should be. */
    @Override
    public void stop() {
        over = true;
        Threads.join(threads);
        Duration max = LeaseOwner.TIME_TO_LIVE.plus(LATE_MAX);
        StoreClient any = connections.getFirst();
        any.retryNow();
        try {
            Await.until(
                    "all leased keys expire", max, () -> any.keys(stage.own()).isEmpty());
        } catch (Await.TimedOut _) {
            leftOver =
                    any.keys(stage.own()) + " are still there " + max.toSeconds() + " s after their owners had stopped";
        }
    }

    @Override
    public Count count() {
        return notes.count();
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        watchers.forEach(it -> it.hearOut(truth.end(), HISTORY_MAX));
        List<Calamity> calamities = stage.timeline().troubles().stream()
                .map(it -> new Calamity(
                        stage.timeline().nanosAt(it.stretch().begin()),
                        stage.timeline().nanosAt(it.stretch().end())))
                .toList();
        LeaseChecker check = new LeaseChecker(LeaseOwner.TIME_TO_LIVE, notes.lives(), ends(), calamities);
        return List.of(
                Finding.of("enough leases expired", () -> requireTraffic(check)),
                Finding.of("leases last for their TTL", check::requireFullTime),
                Finding.of("no live lease is reported as expired", check::requireTrueNews),
                Finding.of("leases expire in time", () -> {
                    check.requirePromptExpiry(LATE_MAX);
                    Finding.require(leftOver.isEmpty(), "%s", leftOver);
                }));
    }

    private static void requireTraffic(LeaseChecker check) {
        Finding.require(check.silentExpiries() >= ENDS_MIN, "only %d leases expired", check.silentExpiries());
    }

    private Map<Bytes, Long> ends() {
        Map<Bytes, Long> ends = new HashMap<>();
        watchers.stream()
                .flatMap(it -> it.moments().stream())
                .forEach(reported -> reported.batch().events().stream()
                        .filter(Change::isDelete)
                        .forEach(change -> ends.merge(change.key(), reported.moment(), Math::min)));
        return ends;
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(notes.lives()));
        Folders.write(folder.resolve(name() + "-ends.txt"), Finding.lines(ends().entrySet()));
    }

    @Override
    public void close() {
        over = true;
        watchers.forEach(NodeWatcher::close);
        connections.forEach(StoreClient::close);
    }
}
