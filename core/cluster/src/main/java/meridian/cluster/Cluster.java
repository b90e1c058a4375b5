package meridian.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember.Liveness;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.raft.Member;
import meridian.store.GroupControl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Membership and failure detector: each member's site, liveness and drain state. No method blocks, except {@link #drain}. */
public final class Cluster implements AutoCloseable {
    /** The name under which the cluster keeps its own keys in the system state. */
    public static final String STATE = "cluster";

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final Service PING = Service.named("cluster-ping", Service.Lane.URGENT);
    private static final Rpc.Spec<Boolean, FailureDetector.View> VIEW =
            Rpc.Spec.of("cluster-view", Boolean.class, FailureDetector.View.class);
    private static final Duration POLL_INTERVAL = FailureDetector.POLL_INTERVAL;

    /** While no member is suspect, the other members' views are only needed for their round trips. */
    private static final Duration VIEW_INTERVAL = Duration.ofSeconds(5);

    private static final String SITES = "sites/";
    private static final String DRAINING = "draining/";

    /** A drain expires once the command that waits for it has exited. */
    private static final Duration DRAIN_TTL = Duration.ofSeconds(30);

    private final Site self;
    private final Transport links;
    private final GroupControl group;
    private final SystemState state;
    private final Environment ports;
    private final FailureDetector detector;
    private final Rpc<Boolean, FailureDetector.View> view;
    private final List<ChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> rpcNames = ConcurrentHashMap.newKeySet();
    private final Runnable unwatch;
    private final Residencies residencies;

    private volatile Map<String, String> rows = Map.of();
    private Map<NodeId, ClusterMember> polled = Map.of();
    private long viewsRequested;

    /** Learns of changes to members. It is called by one thread, and must not block. Round trips do not count as changes. */
    @FunctionalInterface
    public interface ChangeListener {
        /** Reports a member's old and new state. One of them is empty if it has joined or left. */
        void changed(Optional<ClusterMember> before, Optional<ClusterMember> after);
    }

    /** @param jobs must be closed before it */
    public Cluster(Site self, Transport links, GroupControl group, Jobs jobs, Environment ports, Duration deadAfter) {
        this.self = self;
        this.links = links;
        this.group = group;
        this.state = new SystemState(group, STATE);
        this.ports = ports;
        this.detector = new FailureDetector(self.node(), deadAfter, ports.ticker());
        this.view = rpc(VIEW, _ -> detector.view(links.links()));
        links.serve(PING, (_, _) -> CompletableFuture.completedFuture(new byte[0]));
        rows = state.texts("");
        residencies = new Residencies(this, group, ports.clock());
        Job poll = jobs.every("poll", POLL_INTERVAL, this::poll);
        Job publish = jobs.every("publish", Duration.ofSeconds(1), this::publish);
        // A new cluster sets its level as soon as it has a leader.
        group.onFeatureLevelChange(publish::trigger);
        unwatch = state.watch("", () -> {
            rows = state.texts("");
            poll.trigger();
        });
    }

    public Residencies residencies() {
        return residencies;
    }

    public Site self() {
        return self;
    }

    /** Returns the members, sorted by name, as far as this node has applied the log. */
    public List<ClusterMember> members() {
        List<LinkStatus> all = links.links();
        return nodes().map(node -> describe(node, all)).toList();
    }

    public boolean isMember(NodeId node) {
        return nodes().anyMatch(node::equals);
    }

    private Stream<NodeId> nodes() {
        return group.store().group().members().stream()
                .map(Member::node)
                .distinct()
                .sorted();
    }

    public Set<NodeId> nodes(Predicate<ClusterMember> wanted) {
        return members().stream()
                .filter(wanted)
                .map(ClusterMember::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private ClusterMember describe(NodeId node, List<LinkStatus> all) {
        boolean draining = drainDeadline(node) > ports.clock().unixMillis();
        if (node.equals(self.node())) {
            return new ClusterMember(self, Liveness.ALIVE, draining, Optional.of(Duration.ZERO));
        }
        Optional<LinkStatus> link =
                all.stream().filter(each -> each.peer().equals(node)).findFirst();
        return new ClusterMember(
                site(node),
                detector.liveness(node, all),
                draining,
                link.filter(LinkStatus::connected).flatMap(LinkStatus::roundTrip));
    }

    /** Returns whether a majority of the voters has lost this one for {@code cluster.dead-after}, be it stopped or unreachable. */
    public boolean isDead(NodeId node) {
        return detector.isDead(node);
    }

    /** Returns whether the member is dead or known to have stopped, so that its work should start elsewhere. */
    public boolean isDown(ClusterMember member) {
        return member.liveness() == Liveness.STOPPED || isDead(member.node());
    }

    /** Returns whether a majority of the voters has lost this one for the given time. */
    public boolean isDeadFor(NodeId node, Duration time) {
        return detector.isDeadFor(node, time);
    }

    /** Returns whether this node has suspected a member for so long, even if other members still reach it. */
    public boolean isSuspectedFor(NodeId node, Duration time) {
        return detector.isSuspectedFor(node, time);
    }

    /** Returns the round trip between any two members, as one of them last reported it. */
    public Optional<Duration> roundTrip(NodeId one, NodeId other) {
        if (one.equals(other)) {
            return Optional.of(Duration.ZERO);
        }
        return links.links().stream()
                .filter(link -> Set.of(one, other).equals(Set.of(self.node(), link.peer())))
                .findFirst()
                .flatMap(LinkStatus::roundTrip)
                .or(() -> detector.roundTrip(one, other))
                .or(() -> detector.roundTrip(other, one));
    }

    private Site site(NodeId node) {
        String[] parts = rows.getOrDefault(SITES + node, "").split("\n", -1);
        return parts.length < 2 ? Site.unknown(node) : new Site(node, parts[0], parts[1]);
    }

    private long drainDeadline(NodeId node) {
        return Long.parseLong(rows.getOrDefault(DRAINING + node, "0"));
    }

    public void onChange(ChangeListener listener) {
        listeners.add(listener);
    }

    /** Serves a call on this node, and returns its client. */
    public <Q, R> Rpc<Q, R> rpc(Rpc.Spec<Q, R> spec, Rpc.Handler<Q, R> handler) {
        if (!rpcNames.add(spec.service().name())) {
            throw new IllegalStateException(
                    "Two components serve the RPC " + spec.service().name());
        }
        return new Rpc<>(
                spec,
                handler,
                links,
                () -> nodes(member -> member.liveness() != Liveness.STOPPED && !detector.isOverdue(member.node())));
    }

    /** Marks a member as draining for 30 seconds. */
    public void drain(NodeId node) {
        long now = ports.clock().unixMillis();
        if (drainDeadline(node) - now < DRAIN_TTL.toMillis() * 2 / 3) {
            state.update(
                    txn -> txn.put(Bytes.utf8(DRAINING + node), Bytes.utf8(Long.toString(now + DRAIN_TTL.toMillis()))));
        }
    }

    private void poll() {
        detector.poll(
                nodes().collect(Collectors.toSet()),
                Member.voters(group.store().group().members()),
                links.links());
        Map<NodeId, ClusterMember> before = polled;
        polled = members().stream()
                .collect(Collectors.toMap(
                        ClusterMember::node,
                        each -> new ClusterMember(each.site(), each.liveness(), each.draining(), Optional.empty())));
        if (!polled.equals(before)
                || !polled.values().stream().allMatch(ClusterMember::isAlive)
                || ports.ticker().since(viewsRequested).compareTo(VIEW_INTERVAL) > 0) {
            requestViews();
        }
        // The transport connects only when there is something to send.
        polled.values().stream()
                .filter(member -> !member.isAlive())
                .forEach(member -> links.call(member.node(), PING, new byte[0], POLL_INTERVAL));
        Stream.concat(before.keySet().stream(), polled.keySet().stream())
                .distinct()
                .forEach(node -> {
                    Optional<ClusterMember> old = Optional.ofNullable(before.get(node));
                    Optional<ClusterMember> now = Optional.ofNullable(polled.get(node));
                    if (!old.equals(now)) {
                        LOG.debug("Member {} changed from {} to {}", node, old, now);
                        listeners.forEach(listener -> listener.changed(old, now));
                    }
                });
    }

    private void requestViews() {
        long now = ports.ticker().nanos();
        viewsRequested = now;
        polled.values().stream()
                .filter(member -> member.isAlive() && !member.node().equals(self.node()))
                .forEach(member -> view.call(member.node(), true, VIEW_INTERVAL)
                        .thenAccept(seen -> detector.receive(member.node(), seen, now)));
    }

    /** Announces this node's site, and clears the drains of removed members, whose names may be reused. */
    private void publish() {
        if (group.store().group().leader().isEmpty()) {
            return;
        }
        if (!site(self.node()).equals(self)) {
            state.update(
                    txn -> txn.put(Bytes.utf8(SITES + self.node()), Bytes.utf8(self.region() + "\n" + self.zone())));
        }
        rows.keySet().stream()
                .filter(key -> key.startsWith(DRAINING) && nodes().noneMatch(node -> key.equals(DRAINING + node)))
                .forEach(key -> state.update(txn -> txn.delete(Bytes.utf8(key))));
    }

    @Override
    public void close() {
        unwatch.run();
        residencies.close();
    }
}
