package meridian.edge;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.command.ApiCall;
import meridian.command.ApiError;
import meridian.edge.cache.HttpCache;
import meridian.edge.cache.Purge;
import meridian.edge.cache.StoredObject;
import meridian.edge.purge.PurgeResult;
import meridian.edge.purge.Purger;
import meridian.edge.telemetry.CacheCounters;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** What operators ask of the cache, in JSON: through a node's client and admin ports, or a gateway's admin listener. */
public final class CacheOperations {
    public static final ApiCall<Selection, PurgeResult> PURGE = new ApiCall<>(
            "POST cdn/purge",
            "Removes stored responses from the caches of all regions.",
            Selection.class,
            PurgeResult.class);

    public static final ApiCall<Query, Caches> CACHED = new ApiCall<>(
            "GET cdn/caches",
            "Reports what each cache has of a URL, or with an empty one its top objects.",
            Query.class,
            Caches.class);

    private static final Rpc.Spec<Query, NodeCache> DESCRIBE = Rpc.Spec.of("edge-cache", Query.class, NodeCache.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int TOP = 20;

    private final Purger purger;
    private final Function<Query, List<NodeCache>> caches;

    /** @param url to report on; empty for the top objects */
    public record Query(String url) {}

    /** @param soft whether the responses are only marked as stale */
    public record Selection(
            @Nullable List<String> urls,
            @Nullable List<String> prefixes,
            @Nullable List<String> tags,
            boolean soft) {}

    public record Caches(List<NodeCache> nodes) {}

    /**
     * The cache of one gateway.
     *
     * @param node empty for a standalone gateway
     * @param state "current", "catching-up", "none" or "unreachable"
     * @param refusals why the latest responses of the URL were not stored
     */
    public record NodeCache(
            String node,
            String region,
            String state,
            CacheCounters counters,
            long memoryBytes,
            long diskBytes,
            List<StoredObject> objects,
            List<String> refusals) {
        static NodeCache empty(String node, String region, String state) {
            return new NodeCache(node, region, state, CacheCounters.NONE, 0, 0, List.of(), List.of());
        }
    }

    private CacheOperations(Purger purger, Function<Query, List<NodeCache>> caches) {
        this.purger = purger;
        this.caches = caches;
    }

    /** For one gateway's admin listener. Purges still reach the whole cluster, if it is in a node. */
    static CacheOperations of(Gateway gateway) {
        return new CacheOperations(
                gateway.cdn().purger(), query -> List.of(describe("", "", Optional.of(gateway), query)));
    }

    /** For all nodes. Called once for a node. */
    static CacheOperations of(GatewayNode node) {
        Cluster cluster = node.context().cluster();
        Rpc<Query, NodeCache> rpc = cluster.rpc(
                DESCRIBE,
                query -> describe(cluster.self().node().name(), cluster.self().region(), node.gateway(), query));
        return new CacheOperations(node.purges(), query -> {
            Map<NodeId, NodeCache> responses = rpc.callAll(query, TIMEOUT).join();
            return cluster.members().stream()
                    .map(member -> responses.getOrDefault(
                            member.node(),
                            NodeCache.empty(member.node().name(), member.site().region(), "unreachable")))
                    .toList();
        });
    }

    private static NodeCache describe(String node, String region, Optional<Gateway> gateway, Query query) {
        Optional<HttpCache> found = gateway.flatMap(it -> it.cdn().cache());
        if (found.isEmpty()) {
            return NodeCache.empty(node, region, "none");
        }
        HttpCache cache = found.get();
        HttpCache.Usage usage = cache.usage();
        return new NodeCache(
                node,
                region,
                cache.progress().isCurrent() ? "current" : "catching-up",
                gateway.orElseThrow().control().counted().cacheCounters(),
                usage.memoryBytes(),
                usage.diskBytes(),
                query.url.isEmpty() ? cache.top(TOP) : cache.objectsOf(query.url),
                query.url.isEmpty() ? List.of() : cache.refusalsOf(query.url));
    }

    /** @throws IllegalArgumentException if the request is invalid */
    PurgeResult purge(Selection selection) {
        return purger.purge(parse(selection));
    }

    private static Purge parse(Selection selection) {
        return Refusal.unlessValid(
                "selection",
                () -> Purge.parse(
                        orNone(selection.urls), orNone(selection.prefixes), orNone(selection.tags), selection.soft));
    }

    private static List<String> orNone(@Nullable List<String> texts) {
        return texts == null ? List.of() : texts.stream().map(String::valueOf).toList();
    }

    /**
     * Each gateway's cache, with what it has of a URL.
     *
     * @param url empty for the top objects instead
     * @throws IllegalArgumentException if it is invalid
     */
    Caches describe(String url) {
        if (!url.isEmpty()) {
            parse(new Selection(List.of(url), List.of(), List.of(), false));
        }
        return new Caches(caches.apply(new Query(url)));
    }

    /** The handlers of {@code POST /purge} and {@code GET /cache?url=}. */
    Map<String, AdminHandler> pages(UnaryOperator<AdminHandler> guard) {
        return Map.of(
                "POST /purge",
                        guard.apply(request -> respond(() -> purge(Json.MAPPER
                                .readerFor(Selection.class)
                                .<Selection>readValue(request.body().array())))),
                "GET /cache",
                        guard.apply(request ->
                                respond(() -> describe(request.parameter("url").orElse("")))));
    }

    private interface Operation {
        Object run() throws IOException;
    }

    private static AdminResponse respond(Operation operation) {
        try {
            return AdminResponse.json(AdminResponse.OK, Json.tree(operation.run()));
        } catch (IOException _) {
            return new ApiError(INVALID, "The body is not JSON with the arrays urls, prefixes or tags.").response();
        } catch (Refusal e) {
            // A purge can always be repeated.
            return new ApiError(e.code() == INVALID ? INVALID : UNAVAILABLE, e.getMessage()).response();
        }
    }
}
