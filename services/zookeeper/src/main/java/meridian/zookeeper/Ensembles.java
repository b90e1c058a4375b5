package meridian.zookeeper;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the ensemble, and keeps its members in line with the cluster's. All methods block. */
final class Ensembles {
    private static final Logger LOG = LoggerFactory.getLogger(Ensembles.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext node;
    private final Cluster cluster;
    private final Duration replaceAfter;
    private final String address;
    private final JsonRow<Ensemble> row;
    private final Rpc<Boolean, Candidate> candidates;

    private record Candidate(String address, boolean hasData) {}

    Ensembles(NodeContext node, ZooKeeperConfig config, ServerFolder folder) {
        this.node = node;
        this.cluster = node.cluster();
        this.replaceAfter = config.replaceAfter();
        this.address =
                new Address(node.locality().host(), config.port().listen().port() + 1).toString();
        this.row = new JsonRow<>(node.state(), "ensemble", Ensemble.class);
        this.candidates = cluster.rpc(
                Rpc.Spec.of("zookeeper-candidate", Boolean.class, Candidate.class),
                _ -> new Candidate(address, folder.hasSnapshot()));
    }

    Optional<Ensemble> current() {
        return row.get();
    }

    String randomName() {
        return "%016x%016x"
                .formatted(
                        node.environment().randomness().nextLong(),
                        node.environment().randomness().nextLong());
    }

    /** From the nodes that respond. Others join later. */
    void create() {
        Map<String, String> all = new TreeMap<>();
        candidates.callAll(true, TIMEOUT).join().forEach((id, found) -> all.put(id.name(), found.address));
        Ensemble first = Ensemble.found(randomName(), all, voters(all.keySet(), _ -> false), 0);
        node.state().update(txn -> row.put(txn, row.get(txn).orElse(first)));
    }

    /** The new secret keeps the old servers out. */
    void recover(String survivor) {
        Map<NodeId, Candidate> all = candidates.callAll(true, TIMEOUT).join();
        Candidate found = all.entrySet().stream()
                .filter(each -> each.getKey().name().equals(survivor))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseThrow(() -> new Refusal(REFUSED, "No node of that name responds and has ZooKeeper."));
        Refusal.unless(
                found.hasData || all.values().stream().noneMatch(Candidate::hasData),
                REFUSED,
                survivor + " has no snapshot, but other nodes have.");
        node.state()
                .update(txn -> row.put(
                        txn,
                        Ensemble.found(randomName(), Map.of(survivor, found.address), Set.of(survivor), 0)
                                .asRecovery()));
    }

    /** This node's server is in the result. */
    Ensemble register(String disk) {
        return update(ensemble -> ensemble.register(cluster.self().node().name(), address, disk));
    }

    private Ensemble update(UnaryOperator<Ensemble> change) {
        Ensemble known = current().orElseThrow();
        return change.apply(known).equals(known)
                ? known
                : node.state().transact(txn -> {
                    Ensemble next = change.apply(row.get(txn).orElseThrow());
                    row.put(txn, next);
                    return next;
                });
    }

    Set<Integer> wantedVoters(Ensemble ensemble) {
        return ensemble.ids(voters(ensemble.servers().keySet(), ensemble::isVoter));
    }

    /** As for a space that survives a region, or else a node. A lost voter without a replacement keeps its vote. */
    private Set<String> voters(Set<String> nodes, Predicate<String> isVoter) {
        List<Site> all = cluster.members().stream()
                .filter(member -> nodes.contains(member.node().name()) && !member.draining())
                .sorted(Comparator.comparing((ClusterMember member) ->
                                !isVoter.test(member.node().name()))
                        .thenComparing(member -> !isVoter.test(member.node().name()) && !member.isAlive()))
                .map(ClusterMember::site)
                .toList();
        List<Site> reachable = all.stream()
                .filter(site -> !cluster.isDeadFor(site.node(), replaceAfter))
                .toList();
        List<Site> sites = reachable.size() >= VoterPlacement.DOMAINS ? reachable : all;
        // Regions with two voters first, so that the second votes stay where they are.
        List<String> regions = sites.stream()
                .filter(site -> isVoter.test(site.node().name()))
                .map(Site::region)
                .toList();
        List<Site> ordered = sites.stream()
                .sorted(Comparator.comparingInt(site -> -Collections.frequency(regions, site.region())))
                .toList();
        boolean regional = sites.stream().map(Site::region).distinct().count() >= VoterPlacement.DOMAINS;
        return new VoterPlacement("", regional ? Survival.REGION : Survival.NODE)
                .voters(ordered).stream().map(site -> site.node().name()).collect(Collectors.toSet());
    }

    /** On the node of ZooKeeper's leader. */
    void reconcile(ServerProcess leader, Membership actual, Set<Integer> serving)
            throws InterruptedException, ExecutionException {
        String secret = leader.launch().secret();
        Ensemble ensemble =
                update(old -> old.secret().equals(secret) && old.membership().version() <= actual.version()
                        ? old.with(actual).retaining(name -> cluster.isMember(new NodeId(name)))
                        : old);
        Membership next = actual.next(ensemble.addresses(), wantedVoters(ensemble), serving);
        if (ensemble.secret().equals(secret)
                && !next.equals(actual)
                && !next.voters().isEmpty()) {
            LOG.info("Reconfiguring ZooKeeper to {}", next.lines());
            leader.call(ServerApi.RECONFIGURE, next, Duration.ofSeconds(10)).get();
        }
    }
}
