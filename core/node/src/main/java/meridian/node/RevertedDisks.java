package meridian.node;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.base.Environment;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.base.ProgressMark;
import meridian.cluster.Cluster;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.Rpc;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.component.RunningComponent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports other nodes whose disks have returned to an older state, such as a snapshot. Such a disk looks undamaged to its own node.
 *
 * <p>Each node writes the time to its disk at its start and every minute, and then tells the others, which record it. A node that starts
 * from an earlier time than one that it has told them has lost what it wrote in between.
 */
final class RevertedDisks implements RunningComponent {
    /** The name of its status, and of its folder in the data folder. */
    static final String NAME = "reverted";

    private static final Logger LOG = LoggerFactory.getLogger(RevertedDisks.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration REPORTED = Duration.ofHours(1);

    /** A node that was reverted this long before another counts as having caught up meanwhile. */
    private static final Duration TOGETHER = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final Environment ports;
    private final Path folder;
    private final Rpc<Stamps, Stamps> exchange;
    private final Map<String, Long> foundNanos = new TreeMap<>();
    private List<String> majority = List.of();
    private volatile Stamps own;

    /**
     * The times that a node has written, in milliseconds. They always increase, also if its clock is set back.
     *
     * @param atStart the time that was on its disk when it started; 0 if there was none
     * @param first the first one that it has written since
     */
    record Stamps(String node, long atStart, long first, long latest) {
        boolean hasLost(long recorded) {
            return atStart > 0 && atStart < recorded && recorded < first;
        }
    }

    RevertedDisks(Cluster cluster, Jobs jobs, Environment ports, Path dataFolder) {
        this.cluster = cluster;
        this.ports = ports;
        this.folder = dataFolder.resolve(NAME);
        String self = cluster.self().node().name();
        long atStart = read(self);
        long first = write(self, Math.max(atStart + 1, ports.clock().unixMillis()));
        this.own = new Stamps(self, atStart, first, first);
        this.exchange = cluster.rpc(Rpc.Spec.of("disk-stamps", Stamps.class, Stamps.class), theirs -> {
            receive(theirs);
            return own;
        });
        Job job = jobs.every("exchange", INTERVAL, this::exchange);
        cluster.onChange((_, _) -> job.trigger());
        job.trigger();
    }

    private ProgressMark markOf(String node) {
        return new ProgressMark(ports.disk(), folder.resolve(node));
    }

    private long read(String node) {
        return markOf(node).read().map(ProgressMark.Progress::position).orElse(0L);
    }

    /** Returns the time that is on the disk now, which is the previous one if the disk is full. A mark's first write is synced. */
    private long write(String node, long millis) {
        markOf(node).advance(0, millis);
        return read(node);
    }

    private void exchange() {
        long now = ports.clock().unixMillis();
        if (now - own.latest >= INTERVAL.toMillis()) {
            own = new Stamps(own.node, own.atStart, own.first, write(own.node, now));
        }
        Set<NodeId> others =
                cluster.nodes(member -> !member.node().equals(cluster.self().node()));
        exchange.callEach(others, own, TIMEOUT).join().values().forEach(this::receive);
    }

    private synchronized void receive(Stamps theirs) {
        String node = new NodeId(theirs.node).name();
        long recorded = read(node);
        if (theirs.hasLost(recorded)) {
            LOG.warn(
                    "The disk of {} has returned to its state of {}, but had reached {}",
                    node,
                    Instant.ofEpochMilli(theirs.atStart),
                    Instant.ofEpochMilli(recorded));
            foundNanos.put(node, ports.ticker().nanos());
            List<String> together = foundWithin(TOGETHER);
            if (2 * together.size() > cluster.members().size()) {
                majority = together;
            }
        }
        if (theirs.latest != recorded) {
            write(node, theirs.latest);
        }
    }

    private List<String> foundWithin(Duration time) {
        return foundNanos.entrySet().stream()
                .filter(each -> ports.ticker().since(each.getValue()).compareTo(time) < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public synchronized Optional<ComponentStatus> status() {
        if (!majority.isEmpty()) {
            return Optional.of(new ComponentStatus(ComponentStatus.State.DEGRADED, Formats.list(majority))
                    .with(Problem.critical(
                            "The disks of " + Formats.list(majority) + " have returned to an older state",
                            "They are a majority, so acknowledged writes may be lost. Check your data, or restore a backup. A restart of "
                                    + own.node + " ends this report.")));
        }
        List<String> recent = foundWithin(REPORTED);
        if (recent.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new ComponentStatus(ComponentStatus.State.READY, Formats.list(recent))
                .with(Problem.warning(
                        "The disk of " + Formats.list(recent) + " has returned to an older state",
                        "It catches up. Writes that only one other node had may be lost.")));
    }

    @Override
    public void close() {}
}
