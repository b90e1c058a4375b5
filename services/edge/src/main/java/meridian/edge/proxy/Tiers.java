package meridian.edge.proxy;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.base.SplitMix;
import meridian.base.Ticker;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.edge.cache.Purge;
import meridian.edge.service.Service;
import meridian.net.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The gateways of a cluster's nodes, as one of them sees them. A request for a service in another region goes through
 * a gateway of that region, its parent, over the connection that the nodes keep open. Thread-safe.
 */
public final class Tiers {
    private static final meridian.net.Service SERVICE =
            meridian.net.Service.named("edge-hop", meridian.net.Service.Lane.BULK);

    /** A parent sends at least an empty chunk within this time. */
    static final Duration POLL_MAX = Duration.ofSeconds(3);

    private static final Duration CALL_TIMEOUT = POLL_MAX.multipliedBy(3);
    /** How long a parent is avoided after it has refused or failed. */
    private static final Duration AVOIDANCE = Duration.ofSeconds(5);
    /** Open exchanges, as a client and as a parent. Further requests go to the origin directly. */
    private static final int EXCHANGES_MAX = 2_048;
    /** The windows of the open exchanges share this many bytes. */
    private static final int WINDOWS_TOTAL = 16 << 20;

    private static final int WINDOW_MIN = 16 << 10;
    private static final int WINDOW_MAX = 1 << 20;

    private final Transport links;
    private final Cluster cluster;
    private final Ticker ticker;
    private final AtomicLong ids;
    private final AtomicInteger opened = new AtomicInteger();
    private final Map<NodeId, Long> avoidedUntil = new ConcurrentHashMap<>();
    private final Map<Long, HopServer> served = new ConcurrentHashMap<>();
    private volatile List<Region> regions = List.of();
    private volatile List<LoopContext> loops = List.of();

    /** @param nodes those that are alive */
    public record Region(String name, Duration roundTrip, List<NodeId> nodes) {}

    public Tiers(Transport links, Cluster cluster, Environment ports) {
        this.links = links;
        this.cluster = cluster;
        this.ticker = ports.ticker();
        // From a random start, so that the ids of different nodes and of their restarts do not meet.
        this.ids = new AtomicLong(ports.randomness().nextLong());
        links.serve(
                SERVICE,
                (_, message) ->
                        handle(HopMessage.decode(message, ticker.nanos())).thenApply(HopMessage.Chunk::encode));
    }

    /** @param proxy the node's gateway; empty while it has none */
    public void serveWith(Optional<Proxy> proxy) {
        loops = proxy.map(Proxy::contexts).orElse(List.of());
    }

    /** Reads the members and their round trips again. */
    public void refresh() {
        String own = cluster.self().region();
        regions = cluster.members().stream()
                .filter(member -> member.isAlive() && !member.site().region().isEmpty())
                .collect(Collectors.groupingBy(member -> member.site().region()))
                .entrySet()
                .stream()
                .map(region -> new Region(
                        region.getKey(),
                        region.getValue().stream()
                                .flatMap(member -> member.roundTrip().stream())
                                .min(Duration::compareTo)
                                .orElse(CALL_TIMEOUT),
                        region.getValue().stream().map(ClusterMember::node).toList()))
                .sorted(Comparator.comparing((Region region) -> !region.name.equals(own))
                        .thenComparing(Region::roundTrip))
                .toList();
    }

    /** Returns the regions that have a live node: this node's own, then the others by round trip. */
    public List<Region> regions() {
        return regions;
    }

    /**
     * The node that gets a cacheable URL from the origin for all others: one of the nearest region with endpoints, by
     * rendezvous hashing. Null if that is this node, or if there is none.
     */
    @Nullable
    NodeId parent(Service service, String url) {
        Region region = nearestWith(service);
        return region == null ? null : choose(region, url.hashCode());
    }

    /**
     * Returns the node to which an uncached request is forwarded, or null if the service has endpoints in this region.
     */
    @Nullable
    NodeId parent(Service service) {
        Region region = nearestWith(service);
        return region == null || region.nodes.contains(links.self()) ? null : choose(region, ids.get());
    }

    /** An endpoint without a region may be the nearest, so such a service is always reached directly. */
    private @Nullable Region nearestWith(Service service) {
        Set<String> ofEndpoints = service.regions();
        if (!ofEndpoints.contains("") && opened.get() < EXCHANGES_MAX) {
            for (Region region : regions) {
                if (ofEndpoints.contains(region.name)) {
                    return region;
                }
            }
        }
        return null;
    }

    private @Nullable NodeId choose(Region region, long key) {
        long now = ticker.nanos();
        return region.nodes.stream()
                .filter(node -> avoidedUntil.getOrDefault(node, now) - now <= 0)
                .max(Comparator.comparingLong(node -> SplitMix.rank(key, node)))
                .filter(node -> !node.equals(links.self()))
                .orElse(null);
    }

    void avoid(NodeId node) {
        avoidedUntil.put(node, ticker.nanos() + AVOIDANCE.toNanos());
    }

    /**
     * Asks the parent to purge a URL, on a best-effort basis. The message arrives before this node's later requests for
     * the URL.
     */
    void invalidate(Service service, String url) {
        NodeId parent = parent(service, url);
        if (parent != null) {
            call(parent, new HopMessage.Invalidate(url));
        }
    }

    /** Returns the id of a new exchange, which the caller must {@link #close}. */
    long open() {
        opened.incrementAndGet();
        return ids.incrementAndGet();
    }

    void close() {
        opened.decrementAndGet();
    }

    int window() {
        return Math.clamp(WINDOWS_TOTAL / Math.max(1, opened.get()), WINDOW_MIN, WINDOW_MAX);
    }

    CompletableFuture<HopMessage.Chunk> call(NodeId node, HopMessage message) {
        return links.call(node, SERVICE, message.encode(), CALL_TIMEOUT).thenApply(HopMessage.Chunk::decode);
    }

    private CompletableFuture<HopMessage.Chunk> handle(HopMessage message) {
        List<LoopContext> available = loops;
        switch (message) {
            case HopMessage.Open open -> {
                if (available.isEmpty() || served.size() >= EXCHANGES_MAX) {
                    return CompletableFuture.completedFuture(HopMessage.Chunk.of(HopMessage.Next.REFUSED));
                }
                HopServer server = new HopServer(
                        available.get(Math.floorMod(open.id(), available.size())), () -> served.remove(open.id()));
                served.put(open.id(), server);
                return server.open(open);
            }
            case HopMessage.Read(long id, int window) -> {
                HopServer server = served.get(id);
                if (server != null) {
                    return server.read(window);
                }
            }
            case HopMessage.Cancel(long id) ->
                Optional.ofNullable(served.get(id)).ifPresent(HopServer::cancel);
            case HopMessage.Invalidate(String url) ->
                available.stream()
                        .findFirst()
                        .flatMap(loop -> loop.snapshot().cache())
                        .ifPresent(cache -> cache.purge(Purge.ofUrl(url)));
        }
        return CompletableFuture.completedFuture(HopMessage.Chunk.of(HopMessage.Next.ABORT));
    }
}
