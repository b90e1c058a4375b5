package meridian.spaces.repair;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Poll;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.ReplicaVerifier;
import meridian.component.ReplicaVerifier.Finding;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.server.Refusal;
import meridian.spaces.Spaces;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.paxos.PaxosSpace;
import meridian.spaces.replica.GroupContext;
import meridian.spaces.replica.GroupHost;
import meridian.spaces.replica.RaftSpace;
import meridian.store.GroupControl;
import meridian.store.state.StateChecksum;

/** Compares the replicas of the spaces and shards that this node leads, and rebuilds its own replicas that differ. */
public final class SpaceVerifier implements ReplicaVerifier.Groups {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final NodeContext node;
    private final GroupHost host;
    private final SystemGroup first;
    private final ReplicaVerifier verifier;
    private final Job rebuilding;

    /** The nodes with correct replicas, by the groups in which this node's is not. */
    private final Map<Integer, List<String>> sources = new ConcurrentHashMap<>();

    public SpaceVerifier(NodeContext node, GroupHost host, GroupContext context) {
        this.node = node;
        this.host = host;
        this.first = context.first();
        this.rebuilding = node.jobs().every("rebuild", Jobs.UNTIL_TRIGGERED, this::rebuildAll);
        this.verifier = new ReplicaVerifier(node, "spaces", context.config().verification(), this);
        node.services().offer(ReplicaVerifier.Schedule.class, context.config().verification());
    }

    @Override
    public List<Integer> numbers() {
        return host.numbers();
    }

    @Override
    public Optional<Finding> compare(int group, long bytesPerSecond) throws InterruptedException, ExecutionException {
        return switch (host.space(group)
                .filter(open -> open.controller().role() == Role.LEADER)
                .orElse(null)) {
            case RaftSpace raft -> compare(group, raft.control(), bytesPerSecond);
            case PaxosSpace paxos -> Optional.of(paxos.verify(bytesPerSecond));
            case null, default -> Optional.empty();
        };
    }

    private Optional<Finding> compare(int group, GroupControl control, long bytesPerSecond)
            throws InterruptedException, ExecutionException {
        Outcome<Long> requested = control.requestChecksums(bytesPerSecond)
                .completeOnTimeout(Outcome.unknown("timed out"), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .get();
        if (!(requested instanceof Outcome.Applied<Long>(Long index))) {
            return Optional.empty();
        }
        List<Member> members = control.store().group().members();
        return Optional.of(verifier.collect(
                group,
                index,
                members.stream().map(member -> member.node().name()).toList(),
                Member.voters(members).stream().map(NodeId::name).toList()));
    }

    @Override
    public Optional<Future<StateChecksum>> checksum(int group, long request) {
        return host.group(group).flatMap(control -> control.machine().checksumAt(request));
    }

    /** An acceptor of a Paxos space has been repaired already. */
    @Override
    public void rebuild(int group, List<String> correctNodes) {
        host.group(group).ifPresent(control -> {
            control.machine().markDiverged();
            sources.put(group, correctNodes);
            rebuilding.trigger();
        });
    }

    /** A leader computes the results of writes, so it hands over first. After a failure the job tries again, probably with another source. */
    private void rebuildAll() throws InterruptedException, ExecutionException {
        for (Map.Entry<Integer, List<String>> each : Map.copyOf(sources).entrySet()) {
            Optional<GroupControl> diverged = host.group(each.getKey())
                    .filter(control -> control.machine().isDiverged());
            if (diverged.isPresent()) {
                GroupControl control = diverged.get();
                Replicator.Status group = control.store().group();
                List<NodeId> voters = Member.voters(group.members()).stream()
                        .filter(voter -> each.getValue().contains(voter.name()))
                        .toList();
                Refusal.unless(!voters.isEmpty(), REFUSED, "No voter is known to have a correct replica.");
                NodeId source =
                        voters.get(Math.floorMod(node.environment().randomness().nextLong(), voters.size()));
                if (group.role() == Role.LEADER) {
                    control.store().transferLeadership(source).get();
                }
                control.rebuildFrom(source);
                Refusal.unless(
                        Poll.until(TIMEOUT, () -> !control.machine().isDiverged()),
                        REFUSED,
                        "The replica of " + name(each.getKey()) + " is not rebuilt yet.");
            }
            sources.remove(each.getKey(), each.getValue());
        }
    }

    @Override
    public String name(int group) {
        Catalogue catalogue = first.catalogue();
        if (group > 0 && first.control().access().enabled()) {
            // The name is shown in the status, which needs no login.
            return "group " + group;
        }
        return group == 0
                ? "space " + Spaces.DEFAULT
                : catalogue
                        .group(group)
                        .map(catalogue::spaceOf)
                        .map(space -> (space.replication().sharded() ? "shard " + group + " of " : "") + "space "
                                + space.name())
                        .orElse("a deleted space");
    }

    public ComponentStatus describe(ComponentStatus status) {
        List<String> diverged = host.numbers().stream()
                .filter(group -> host.group(group)
                        .filter(control -> control.machine().isDiverged())
                        .isPresent())
                .map(this::name)
                .toList();
        return verifier.describe(
                diverged.isEmpty()
                        ? status
                        : new ComponentStatus(
                                ComponentStatus.State.DEGRADED, "rebuilding the replica of " + Formats.list(diverged)),
                group -> !(host.space(group).orElse(null) instanceof PaxosSpace paxos) || paxos.isAcceptor());
    }
}
