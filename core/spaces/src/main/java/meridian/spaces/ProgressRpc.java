package meridian.spaces;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.net.Service;
import meridian.raft.Member;
import meridian.spaces.health.Census;
import meridian.spaces.health.DiskUsage;
import meridian.spaces.health.NodeState;
import meridian.spaces.health.Reports;
import meridian.spaces.replica.GroupHost;

/** Carries the {@link Reports} and the {@link Census} between real nodes. */
final class ProgressRpc implements Census, Reports.Peers {
    private static final Rpc.Spec<Integer, NodeState> PROGRESS = new Rpc.Spec<>(
            Service.named("spaces-progress", Service.Lane.URGENT),
            Rpc.Codec.json(Integer.class),
            new Rpc.Codec<>(NodeState::encode, NodeState::decode));
    private static final Rpc.Spec<Reports.Update, Boolean> REPORT = new Rpc.Spec<>(
            Service.named("spaces-report", Service.Lane.URGENT),
            new Rpc.Codec<>(Reports.Update::encode, Reports.Update::decode),
            Rpc.Codec.json(Boolean.class));
    private static final Duration TIMEOUT = Duration.ofMillis(1500);
    private static final int ALL_GROUPS = -1;

    final Reports reports;

    private final NodeContext node;
    private final Rpc<Integer, NodeState> progress;
    private final Rpc<Reports.Update, Boolean> report;
    private volatile Optional<GroupHost> host = Optional.empty();
    private CompletableFuture<Map<NodeId, NodeState>> round = CompletableFuture.completedFuture(Map.of());

    ProgressRpc(NodeContext node, long backup) {
        this.node = node;
        this.reports = new Reports(
                node.links().self(),
                this,
                node.environment().ticker(),
                node.environment().randomness());
        this.report = node.cluster().rpc(REPORT, reports::receive);
        this.progress = node.cluster()
                .rpc(
                        PROGRESS,
                        group -> new NodeState(
                                host.map(own -> own.progress(number -> group == ALL_GROUPS || group.equals(number)))
                                        .orElse(Map.of()),
                                roundTrips(),
                                backup,
                                disk()));
    }

    /** The node has no replicas until this is called. */
    void serve(GroupHost replicas) {
        host = Optional.of(replicas);
    }

    @Override
    public Set<NodeId> alive() {
        return node.cluster().nodes(ClusterMember::isAlive);
    }

    @Override
    public Map<NodeId, Duration> roundTrips() {
        Map<NodeId, Duration> roundTrips = new HashMap<>();
        node.cluster()
                .members()
                .forEach(member -> member.roundTrip().ifPresent(time -> roundTrips.put(member.node(), time)));
        roundTrips.remove(node.links().self());
        return roundTrips;
    }

    @Override
    public DiskUsage disk() {
        return DiskUsage.of(
                node.environment().disk().space(node.folder()).total(),
                node.diskAlarm().reserve().available());
    }

    @Override
    public CompletableFuture<Boolean> send(NodeId to, Reports.Update update) {
        return report.call(to, update, TIMEOUT);
    }

    /** Concurrent callers share one round. */
    @Override
    public synchronized CompletableFuture<Map<NodeId, NodeState>> take() {
        if (round.isDone()) {
            round = progress.callAll(ALL_GROUPS, TIMEOUT);
        }
        return round.copy();
    }

    @Override
    public CompletableFuture<Map<NodeId, NodeState>> take(int group, List<Member> members) {
        return progress.callEach(
                members.stream().map(Member::node).filter(alive()::contains).toList(), group, TIMEOUT);
    }
}
