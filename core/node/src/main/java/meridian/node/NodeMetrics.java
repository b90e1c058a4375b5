package meridian.node;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.Version;
import meridian.component.ComponentStatus;
import meridian.net.LinkStatus;
import meridian.raft.Role;
import meridian.server.MetricSource;
import meridian.server.Metrics;
import meridian.store.Store;
import meridian.store.rocks.SharedMemory;

/** Prometheus metrics for the node itself: its group, its store and its peer links. */
final class NodeMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;

    private NodeMetrics() {}

    /** @param openPorts the number of ports exposed without TLS and a login */
    static void bind(
            Metrics metrics,
            Supplier<Duration> uptime,
            Supplier<Optional<CertificateLife>> certificate,
            int openPorts) {
        metrics.observe(uptime)
                .gauge(
                        "meridian.uptime.seconds",
                        "Time since the node started",
                        now -> now.toMillis() / MILLIS_PER_SECOND)
                .gauge(
                        "meridian.open.ports",
                        "Ports that other machines reach without TLS and a login",
                        _ -> openPorts);
        metrics.observe(certificate)
                .gauge(
                        "meridian.certificate.left.seconds",
                        "Remaining validity of the node's first certificate to expire; NaN if it has none",
                        now -> now.map(each -> (double) each.left().toSeconds()).orElse(Double.NaN));
    }

    /** Identity and disk space. */
    static void bindNode(Metrics metrics, NodeConfig config, Disk disk) {
        NodeConfig.Self node = config.node();
        metrics.observe(() -> disk.space(node.data()))
                .gauge(
                        "meridian.node.info",
                        "Always 1; the labels give the node and its version",
                        _ -> 1,
                        "node",
                        node.id().name(),
                        "region",
                        node.region(),
                        "zone",
                        node.zone(),
                        "version",
                        Version.MERIDIAN)
                .gauge("meridian.disk.free.bytes", "Free space on the disk with the data folder", Disk.Space::free)
                .gauge("meridian.disk.size.bytes", "Size of the disk with the data folder", Disk.Space::total);
    }

    static void bindStore(Metrics metrics, Store store) {
        LoadMetrics.bind(metrics, store);
        metrics.observe(store::status)
                .gauge(
                        "meridian.raft.term",
                        "The current Raft term on this node",
                        now -> now.group().term())
                .gauge(
                        "meridian.raft.leading",
                        "1 while this node is the leader",
                        now -> now.group().role() == Role.LEADER ? 1 : 0)
                .gauge(
                        "meridian.raft.leader.known",
                        "1 while this node knows the leader",
                        now -> now.group().leader().isPresent() ? 1 : 0)
                .gauge(
                        "meridian.raft.applied.index",
                        "The last log entry applied to the store",
                        now -> now.group().applied().index())
                .gauge(
                        "meridian.raft.committed.index",
                        "The last log entry known to be committed",
                        now -> now.group().committed())
                .gauge(
                        "meridian.raft.members",
                        "Members of the group, learners included",
                        now -> now.group().members().size())
                .gauge(
                        "meridian.raft.leader.silence.seconds",
                        "Time since the last contact with the leader",
                        now -> seconds(now.group().sinceLeaderContact()))
                .gauge("meridian.store.revision", "The newest revision", Store.StoreStatus::revision)
                .gauge(
                        "meridian.store.compacted.revision",
                        "The oldest revision that can still be read",
                        Store.StoreStatus::compactedRevision)
                .gauge("meridian.store.size.bytes", "Size of the store's files", Store.StoreStatus::sizeOnDisk)
                .gauge(
                        "meridian.store.size.in.use.bytes",
                        "Size of the store's files, excluding space that defragmentation would free",
                        Store.StoreStatus::sizeInUse)
                .gauge("meridian.store.quota.bytes", "The size at which writes are refused", Store.StoreStatus::quota)
                .gauge(
                        "meridian.store.alarms",
                        "Active alarms",
                        now -> now.alarms().size());
    }

    /** RocksDB's memory, which the JVM's own metrics do not show. */
    static void bindMemory(Metrics metrics, SharedMemory memory) {
        metrics.observe(() -> memory)
                .gauge(
                        "meridian.store.block.cache.used.bytes",
                        "Off-heap memory in the block cache of all spaces and shards",
                        SharedMemory::cachedBytes)
                .gauge(
                        "meridian.store.write.buffers.used.bytes",
                        "Off-heap memory in the write buffers of all spaces and shards",
                        SharedMemory::bufferedBytes);
    }

    /** Peers come and go: each gets its metrics when it is first seen. */
    static void bindLinks(Metrics metrics, Supplier<List<LinkStatus>> source) {
        MetricSource<List<LinkStatus>> links = metrics.observe(source);
        Set<NodeId> known = new HashSet<>();
        links.sampledAt(
                now -> now.stream().map(LinkStatus::peer).filter(known::add).forEach(peer -> bindLink(links, peer)));
    }

    private static void bindLink(MetricSource<List<LinkStatus>> links, NodeId peer) {
        links.counter("meridian.link.sent.bytes", "Bytes sent to the peer", of(peer, LinkStatus::bytesSent), tag(peer))
                .counter(
                        "meridian.link.received.bytes",
                        "Bytes received from the peer",
                        of(peer, LinkStatus::bytesReceived),
                        tag(peer))
                .counter(
                        "meridian.link.reconnects",
                        "Reconnections to the peer",
                        of(peer, LinkStatus::reconnects),
                        tag(peer))
                .gauge(
                        "meridian.link.connected",
                        "1 while there is a connection to the peer",
                        of(peer, link -> link.connected() ? 1 : 0),
                        tag(peer))
                .gauge(
                        "meridian.link.requests.in.flight",
                        "Requests to the peer without a reply",
                        of(peer, LinkStatus::requestsInFlight),
                        tag(peer))
                .gauge(
                        "meridian.link.round.trip.seconds",
                        "The latest measured round trip to the peer",
                        of(
                                peer,
                                link -> link.roundTrip()
                                        .map(NodeMetrics::seconds)
                                        .orElse(Double.NaN)),
                        tag(peer));
    }

    private static String[] tag(NodeId peer) {
        return new String[] {"peer", peer.name()};
    }

    private static ToDoubleFunction<List<LinkStatus>> of(NodeId peer, ToDoubleFunction<LinkStatus> value) {
        return links -> links.stream()
                .filter(link -> link.peer().equals(peer))
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    private static double seconds(Duration time) {
        return time.toNanos() / NANOS_PER_SECOND;
    }

    static void bindComponents(Metrics metrics, Supplier<Map<String, ComponentStatus>> statuses) {
        metrics.gauges(
                "meridian_component_state",
                "0 disabled, 1 idle, 2 ready, 3 starting, 4 syncing, 5 degraded, 6 failed",
                "component",
                () -> statuses.get().entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                each -> number(each.getValue().state()))));
    }

    /** Alerts depend on these numbers. */
    private static double number(ComponentStatus.State state) {
        return switch (state) {
            case DISABLED -> 0;
            case IDLE -> 1;
            case READY -> 2;
            case STARTING -> 3;
            case SYNCING -> 4;
            case DEGRADED -> 5;
            case FAILED -> 6;
        };
    }
}
