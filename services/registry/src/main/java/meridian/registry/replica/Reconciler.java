package meridian.registry.replica;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.CatalogNode;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.GoDuration;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Instance;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.KvEntry;
import meridian.registry.catalog.NodeRef;
import meridian.registry.catalog.Ref;
import meridian.registry.catalog.Session;
import meridian.registry.write.CatalogCommand;
import meridian.registry.write.Command;
import meridian.registry.write.SessionCommand;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's job: expires sessions, lock delays and critical instances, and records which members are dead. */
public record Reconciler(Cluster cluster, Replica replica, Writer writer, Timers timers) {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final int WRITES_PER_PASS = 1000;

    public void run(long term) throws InterruptedException, ExecutionException {
        timers.beginPass(term);
        Catalog catalog = replica.catalog();
        List<Command> due = Stream.of(
                        members(catalog), sessions(catalog), lockDelays(catalog), criticalInstances(catalog))
                .flatMap(each -> each)
                .toList();
        CompletableFuture.allOf(due.stream()
                        .limit(WRITES_PER_PASS)
                        .map(command ->
                                writer.write(Caller.NODE, List.of(command)).thenApply(WriteResult::succeeded))
                        .toArray(CompletableFuture<?>[]::new))
                .get();
    }

    /** A member marks itself as passing again. */
    private Stream<Command> members(Catalog catalog) {
        List<ClusterMember> members = cluster.members();
        return catalog.rows(CatalogNode.class, Keyspace.NODE.key())
                .filter(CatalogNode::agent)
                .map(CatalogNode::ref)
                .flatMap(node -> {
                    if (members.stream()
                            .map(ClusterMember::site)
                            .noneMatch(site -> NodeRef.of(site).equals(node)
                                    || site.equals(Site.unknown(new NodeId(node.name()))))) {
                        return removed(catalog, node);
                    }
                    return cluster.isDead(new NodeId(node.name()))
                            ? markCritical(catalog, node, "Agent not live or unreachable")
                            : Stream.empty();
                });
    }

    /** The row of a removed member stays for as long as instances are registered on it. */
    private static Stream<Command> removed(Catalog catalog, NodeRef node) {
        Bytes instances = node.key(Keyspace.INSTANCE);
        return catalog.count(instances) == 0
                ? Stream.of(new CatalogCommand.DeleteNode(node))
                : Stream.concat(
                        markCritical(catalog, node, "The node has left the cluster"),
                        catalog.rows(Instance.class, instances)
                                .filter(Instance::builtIn)
                                .map(each -> new CatalogCommand.DeleteInstance(each.ref())));
    }

    private static Stream<Command> markCritical(Catalog catalog, NodeRef node, String output) {
        return catalog
                .check(new Ref(node, Check.LIVENESS))
                .filter(check -> check.row().status() != Health.CRITICAL)
                .stream()
                .map(check -> new CatalogCommand.SetStatus(check.row().ref(), Health.CRITICAL, output));
    }

    /** As in Consul a session lasts twice its TTL, which leaves its client time to notice that it cannot renew. */
    private Stream<Command> sessions(Catalog catalog) {
        return catalog.scan(Session.class, Keyspace.SESSION.key())
                .filter(session -> {
                    Duration ttl = GoDuration.parse(session.row().ttl());
                    return (ttl.isPositive() && timers.hasElapsed(session, ttl.multipliedBy(2)))
                            || catalog.invalidation(session.row()).isPresent();
                })
                .map(session -> new SessionCommand.DestroySession(
                        session.row().node().datacenter(), session.row().id()));
    }

    private Stream<Command> lockDelays(Catalog catalog) {
        return catalog.scan(KvEntry.LockDelay.class, Keyspace.LOCK_DELAY.key())
                .filter(delay ->
                        timers.hasElapsed(delay, Duration.ofMillis(delay.row().millis())))
                .map(delay -> new SessionCommand.EndLockDelay(delay.row()).ifUnchanged(delay));
    }

    /** The instances of a region that is cut off are critical too, but may be running. They are kept. */
    private Stream<Command> criticalInstances(Catalog catalog) {
        Map<String, Boolean> reachable = cluster.members().stream()
                .collect(
                        Collectors.toMap(member -> member.site().region(), ClusterMember::isAlive, Boolean::logicalOr));
        return catalog.scan(Check.class, Keyspace.BY_STATUS.key(Health.CRITICAL.label()))
                .flatMap(stored -> {
                    Check check = stored.row();
                    Duration limit = Duration.ofMillis(check.definition().deregisterAfterMillis());
                    if (limit.isZero()
                            || check.serviceId().isEmpty()
                            || !reachable.getOrDefault(check.ref().node().datacenter(), true)
                            || !timers.hasElapsed(stored, limit)) {
                        return Stream.empty();
                    }
                    LOG.info(
                            "Deregistering instance {}: check {} has been critical for {} s",
                            check.serviceId(),
                            check.ref().id(),
                            limit.toSeconds());
                    return Stream.of(new CatalogCommand.DeleteInstance(check.instance()).ifUnchanged(stored));
                });
    }
}
