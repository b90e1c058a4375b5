package meridian.raft;

import static java.util.stream.Collectors.joining;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Randomness;
import meridian.net.ClusterIds;
import meridian.net.Transport;
import meridian.raft.log.DamagedLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node without data is an initial member of a new cluster, or joins an existing one.
 *
 * <p>The danger is a node that has lost its data unknowingly: in its old identity it could vote against what it had
 * acknowledged. So a node without data does not bootstrap until every other initial member has reported that it has no
 * data either, and each is identified by its incarnation, which is created with its data folder. A node that returns
 * with another incarnation is a new member, and replaces the old one through a membership change.
 *
 * <p>The only initial member has nobody to ask, but its cluster may have grown. The later members keep dialling it, so it
 * waits a few seconds for them, and asks those that have connected. If none does, it starts a second cluster. The cluster
 * id, which is derived from the initial members' incarnations, keeps the nodes of the two apart.
 */
final class ClusterBootstrap {
    static final String JOINING = "joining";

    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);
    private static final long REQUEST_INTERVAL_MILLIS = 100;

    /** Three times the default of the longest pause between two connection attempts. */
    private static final int ROUNDS_FOR_LATER_MEMBERS = 30;

    private static final String FOUNDERS = "founders";
    private static final String CLUSTER_ID = "cluster-id";

    /** The action for a node without data. */
    private sealed interface Verdict {
        /** Start a log with these members, this node among them. */
        record Found(List<Member> members, long clusterId) implements Verdict {
            Found(List<Member> members) {
                this(members, clusterIdOf(members));
            }
        }

        /** Start without a log and request to join the responding node's group. */
        record Join(Introduction host) implements Verdict {}
    }

    /**
     * A node's self-description.
     *
     * @param members empty while it has no data
     * @param featureLevel the newest one that its version supports
     */
    record Introduction(Member self, List<Member> members, int featureLevel, long clusterId) {}

    private final Transport transport;
    private final RaftConfig config;
    private final StateMachine machine;
    private final Disk disk;
    /** Exists until this node is a member: joining may take long, and the node may stop meanwhile. */
    private final Path joining;
    /** The initial members: the log records them only after the first election, and the node may stop before that. */
    private final Path founders;

    private volatile long clusterId = Transport.NO_CLUSTER_ID;
    private volatile boolean joins;
    private volatile List<Member> members = List.of();
    /** There is a log, but its membership has not been read yet. */
    private volatile boolean readsLog;

    /** Why the group rejected this node's last join request. */
    private String refusal = "";

    ClusterBootstrap(Transport transport, RaftConfig config, StateMachine machine, Disk disk) {
        this.transport = transport;
        this.config = config;
        this.machine = machine;
        this.disk = disk;
        this.joining = config.folder().resolve(JOINING);
        this.founders = config.folder().resolve(FOUNDERS);
        this.joins = disk.exists(joining);
        this.readsLog = disk.exists(config.groupFolder());
    }

    void start() {
        Path saved = config.folder().resolve(CLUSTER_ID);
        if (readsLog && disk.exists(saved)) {
            clusterId = readClusterId(config, disk).orElseThrow(() -> new DamagedLog(saved + " is damaged"));
            transport.setClusterId(clusterId);
            if (disk.size(saved) == Long.BYTES) {
                adopt(clusterId);
            }
        }
        transport.serve(RaftServices.INTRODUCE, (from, request) -> introduction());
        meetInitialMembers(transport, config);
    }

    /** Returns nothing if the file is missing or damaged. Newer files also have the complement of the id. */
    static OptionalLong readClusterId(RaftConfig config, Disk disk) {
        Path file = config.folder().resolve(CLUSTER_ID);
        byte[] content = disk.exists(file) ? disk.read(file) : new byte[0];
        if (content.length != Long.BYTES && content.length != 2 * Long.BYTES) {
            return OptionalLong.empty();
        }
        ByteReader in = new ByteReader(content);
        long id = in.u64();
        return in.hasMore() && in.u64() != ~id ? OptionalLong.empty() : OptionalLong.of(id);
    }

    static void meetInitialMembers(Transport transport, RaftConfig config) {
        for (Member member : config.initial()) {
            if (!member.node().equals(transport.self())) {
                transport.meet(member.node(), member.peer());
                // The log's address replaces this one, but the configuration may be newer.
                transport.suggest(member.node(), member.peer());
            }
        }
    }

    /** All initial members compute the same number, which is never {@link Transport#NO_CLUSTER_ID}. */
    private static long clusterIdOf(List<Member> founders) {
        return founders.stream().mapToLong(Member::incarnation).sum() << 1 | 1;
    }

    /** The system group identifies the cluster for all groups. */
    private void adopt(long id) {
        if (!config.secondary()) {
            disk.replace(
                    config.folder().resolve(CLUSTER_ID),
                    new ByteWriter(2 * Long.BYTES).u64(id).u64(~id).toArray());
            clusterId = id;
            transport.setClusterId(id);
        }
    }

    /** Disconnects all other nodes that have data, for good. They stop when they next dial this one. */
    void fenceOthers(Randomness randomness) {
        adopt(ClusterIds.next(clusterId == Transport.NO_CLUSTER_ID ? clusterIdOf(members) : clusterId, randomness));
    }

    /** From now on reports that this node has data, and the group's members. */
    void belongsTo(List<Member> newMembers) {
        members = List.copyOf(newMembers);
        readsLog = false;
        if (joins && newMembers.stream().anyMatch(config.self()::isSameAs)) {
            joins = false;
            disk.delete(joining);
        }
    }

    /** Whether this node is joining a group that it was never a member of. */
    boolean joins() {
        return joins;
    }

    private List<Member> beginToJoin(List<Member> known) {
        List<Member> all = new ArrayList<>(known);
        all.removeIf(member -> member.node().equals(config.self().node()));
        all.add(config.self().asLearner());
        disk.replace(founders, encode(all));
        disk.replace(joining, new byte[0]);
        joins = true;
        return all;
    }

    /** A node that receives no members might assume that this one has no data, and bootstrap a second cluster. */
    private CompletableFuture<byte[]> introduction() {
        if (readsLog) {
            return CompletableFuture.failedFuture(
                    new Replicator.Unavailable(transport.self() + " is still reading its log"));
        }
        ByteWriter out = new ByteWriter(256);
        config.self().write(out);
        Codec.members(out, members);
        out.varint(machine.newestFeatureLevel()).u64(clusterId);
        return CompletableFuture.completedFuture(out.toArray());
    }

    CompletableFuture<Introduction> request(NodeId node) {
        return transport
                .call(node, RaftServices.INTRODUCE, new byte[0], config.requestTimeout())
                .thenApply(reply -> {
                    ByteReader in = new ByteReader(reply);
                    return new Introduction(
                            Member.read(in),
                            Codec.members(in),
                            in.number(),
                            in.hasMore() ? in.u64() : Transport.NO_CLUSTER_ID);
                });
    }

    /**
     * Polls the other nodes until this node's role is clear, which may take until all are started.
     *
     * @return the members of the group to start. A node that joins a running group lists itself as a learner, even
     *     before the members know it: otherwise Ratis would let it stand for election, and close it when it is
     *     partitioned
     */
    List<Member> decide() throws InterruptedException {
        return switch (verdict()) {
            case Verdict.Found(List<Member> all, long id) -> {
                LOG.info(
                        "Starting a new Raft group with {}",
                        all.stream().map(Member::node).toList());
                adopt(id);
                disk.replace(founders, encode(all));
                belongsTo(all);
                yield all;
            }
            case Verdict.Join(Introduction host) -> {
                LOG.info("The cluster is already running; joining it");
                adopt(host.clusterId());
                yield beginToJoin(host.members());
            }
        };
    }

    private static byte[] encode(List<Member> members) {
        ByteWriter out = new ByteWriter(256);
        Codec.members(out, members);
        return out.toArray();
    }

    /** The original result of {@link #decide}, for a log that has no members yet. */
    List<Member> decided() {
        return disk.exists(founders) ? Codec.members(new ByteReader(disk.read(founders))) : List.of();
    }

    /** Sends join requests to the nodes with data, until one of them can reach the leader. Blocks. */
    void requestJoin() {
        for (Introduction host : query(peers()).values()) {
            if (!host.members().isEmpty() && requestJoin(host.self().node()) instanceof Outcome.Applied<?>) {
                return;
            }
        }
    }

    private Outcome<List<Member>> requestJoin(NodeId host) {
        byte[] change = Codec.change(new Replicator.MemberChange.Join(config.self()));
        Outcome<List<Member>> outcome = transport
                .call(host, RaftServices.JOIN, change, config.timeouts().staging())
                .thenApply(Codec::memberOutcome)
                .exceptionally(Failures::outcome)
                .join();
        responded(outcome);
        return outcome;
    }

    private void responded(Outcome<List<Member>> outcome) {
        String now = switch (outcome) {
            case Outcome.Applied<List<Member>> _ -> "";
            case Outcome.NotApplied<List<Member>>(var _, String message) -> message;
            case Outcome.Unknown<List<Member>>(String message) -> message;
        };
        if (!now.isEmpty() && !now.equals(refusal)) {
            LOG.info("{} is waiting to join the cluster: {}", transport.self(), now);
        }
        refusal = now;
    }

    private Verdict verdict() throws InterruptedException {
        if (config.secondary() && config.initial().stream().anyMatch(config.self()::isSameAs)) {
            return new Verdict.Found(config.initial());
        }
        boolean founder = !joins
                && !config.secondary()
                && config.initial().stream().anyMatch(member -> member.node().equals(transport.self()));
        int roundsToWait = isOnlyInitialMember() && !config.self().peer().isLoopback() ? ROUNDS_FOR_LATER_MEMBERS : 0;
        for (long round = 0; ; round++) {
            List<NodeId> peers = peers();
            Map<NodeId, Introduction> received = query(peers);
            Optional<Verdict> verdict = founder
                    ? check(received, received.size() == peers.size() && round >= roundsToWait)
                    : checkJoinRequest(received);
            if (verdict.isPresent()) {
                return verdict.get();
            }
            if (round >= roundsToWait && round % 50 == 0) {
                LOG.info("This node has no data yet; {} responded, waiting for the other members", received.keySet());
            }
            Thread.sleep(REQUEST_INTERVAL_MILLIS);
        }
    }

    private boolean isOnlyInitialMember() {
        return !config.secondary()
                && config.initial().stream().map(Member::node).toList().equals(List.of(transport.self()));
    }

    /** Returns the nodes that can tell whether the cluster exists. */
    private List<NodeId> peers() {
        // A node that is known to join may ask any member, since those in its configuration may have left.
        boolean asksConnected = isOnlyInitialMember() || (joins && !config.secondary());
        return Stream.concat(
                        config.initial().stream().map(Member::node),
                        asksConnected ? transport.connected().stream() : Stream.empty())
                .filter(node -> !node.equals(transport.self()))
                .distinct()
                .toList();
    }

    private Map<NodeId, Introduction> query(List<NodeId> peers) {
        Map<NodeId, CompletableFuture<Introduction>> requested = new HashMap<>();
        peers.forEach(node -> requested.put(node, request(node)));
        Map<NodeId, Introduction> received = new HashMap<>();
        requested.forEach((node, response) -> {
            try {
                received.put(node, response.join());
            } catch (CompletionException e) {
                LOG.debug("{} does not respond yet: {}", node, e.getMessage());
            }
        });
        return received;
    }

    private Optional<Verdict> check(Map<NodeId, Introduction> received, boolean allHaveResponded) {
        for (Introduction introduction : received.values()) {
            if (!introduction.members().isEmpty()) {
                return Optional.of(check(introduction));
            }
        }
        if (!allHaveResponded) {
            return Optional.empty();
        }
        List<Member> founders = new ArrayList<>();
        founders.add(config.self());
        if (!isOnlyInitialMember()) {
            received.values().forEach(introduction -> founders.add(introduction.self()));
        }
        return Optional.of(new Verdict.Found(founders));
    }

    /** Another node has data: checks whether it knows this incarnation. */
    private Verdict check(Introduction known) {
        return known.members().stream().anyMatch(config.self()::isSameAs)
                ? new Verdict.Found(known.members(), known.clusterId())
                : new Verdict.Join(known);
    }

    private static Optional<Verdict> checkJoinRequest(Map<NodeId, Introduction> received) {
        return received.values().stream()
                .filter(introduction -> !introduction.members().isEmpty())
                .findFirst()
                .map(Verdict.Join::new);
    }
}
