package meridian.edge;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.cluster.Job;
import meridian.cluster.JsonRow;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.SystemState;
import meridian.component.MemberAddresses;
import meridian.component.NodeContext;
import meridian.edge.acme.AcmeCertificate;
import meridian.edge.acme.AcmeCertificates;
import meridian.edge.cache.HttpCache;
import meridian.edge.cache.Purge;
import meridian.edge.proxy.Proxy;
import meridian.edge.proxy.RouteResidency;
import meridian.edge.proxy.Tiers;
import meridian.edge.purge.PurgeLog;

/** What a gateway gets from the node that it runs in. It outlives the gateways, which come and go with their configuration. */
public final class GatewayNode {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

    private final NodeContext node;
    private final Tiers tiers;
    private final PurgeLog purges;
    private final RouteResidency residency;

    /** Has the time of the last change of a residency after which this node has emptied its cache. */
    private final JsonRow<Long> erased;

    private final ScaledServices scaled = new ScaledServices();
    private final HostChecks hosts;
    private volatile Optional<Gateway> gateway = Optional.empty();
    private List<Job> jobs = List.of();

    GatewayNode(NodeContext node) {
        this.node = node;
        this.tiers = new Tiers(node.links(), node.cluster(), node.environment());
        this.purges = new PurgeLog(node);
        this.residency = new RouteResidency(node.residencies());
        this.erased = new JsonRow<>(erasures(), node.locality().id(), Long.class);
        this.hosts = new HostChecks(MemberAddresses::resolve, new MemberAddresses(node)::all);
    }

    private void checkHosts(AcmeCertificates certificates) {
        List<String> names = certificates.all().stream()
                .flatMap(each -> each.config().domains().stream())
                .toList();
        hosts.check(names).forEach(host -> certificates.of(host).ifPresent(AcmeCertificate::retry));
    }

    HostChecks hosts() {
        return hosts;
    }

    Optional<AcmeCertificate> certificateOf(String host) {
        return gateway.flatMap(running -> running.cdn().acme().of(host));
    }

    /** The gateway serves from now on. */
    void attach(Gateway started, Proxy proxy) {
        gateway = Optional.of(started);
        tiers.serveWith(Optional.of(proxy));
        Job refresh = node.jobs().every("regions", REFRESH_INTERVAL, () -> {
            tiers.refresh();
            started.regionsChanged();
            started.cdn().cache().ifPresent(this::eraseIfRestricted);
        });
        jobs = List.of(
                refresh,
                node.jobs()
                        .every(
                                "check-hosts",
                                HostChecks.INTERVAL,
                                () -> checkHosts(started.cdn().acme())));
    }

    /** The cache does not know the routes of its responses, so all of them go. */
    private void eraseIfRestricted(HttpCache cache) {
        long moved = node.residencies().table().lastMoveFrom(node.locality().region());
        if (moved > 0 && moved > erased.get().orElse(0L)) {
            cache.purge(Purge.ALL);
            if (cache.checkpoint().join()) {
                erasures().update(txn -> erased.put(txn, moved));
            }
        }
    }

    /** Returns the resources whose responses may still be in the cache, although they must not be. */
    List<ResourceId> unerased() {
        return gateway.flatMap(running -> running.cdn().cache()).stream()
                .flatMap(_ -> node.residencies().table().entries().entrySet().stream())
                .filter(each ->
                        (each.getKey().is(ResourceType.BUCKET) || each.getKey().is(ResourceType.APPLICATION))
                                && !node.residencies().allowsHere(each.getKey())
                                && each.getValue().movedMillis() > erased.get().orElse(0L))
                .map(Map.Entry::getKey)
                .toList();
    }

    private SystemState erasures() {
        return new SystemState(node.group(), "edge-erased");
    }

    RouteResidency residency() {
        return residency;
    }

    void detach() {
        jobs.forEach(Job::close);
        tiers.serveWith(Optional.empty());
        scaled.serve(Map.of());
        gateway = Optional.empty();
    }

    Optional<Gateway> gateway() {
        return gateway;
    }

    NodeContext context() {
        return node;
    }

    Tiers tiers() {
        return tiers;
    }

    ScaledServices scaled() {
        return scaled;
    }

    PurgeLog purges() {
        return purges;
    }
}
