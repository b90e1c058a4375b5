package meridian.registry.http;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.registry.catalog.GoDuration;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Snapshot;
import meridian.registry.lookup.Registry;
import meridian.registry.lookup.Topology;
import meridian.registry.replica.Replica;
import meridian.server.AdminResponse;
import meridian.server.Tasks;

/** Serves {@link Routes.Query}: consistency modes, blocking, and a cache, so that one change is serialized once for all. */
final class Reads {
    private static final Duration WAIT_DEFAULT = Duration.ofMinutes(5);
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    /** A sixteenth of the wait is added at random, as in Consul, so that clients do not return together. */
    private static final int JITTER_DIVISOR = 16;

    /** Responses are cached this long, which also limits the age of the round trips that they are sorted by. */
    private static final Duration CACHE_TTL = Duration.ofSeconds(5);

    private static final int ENTRY_OVERHEAD_BYTES = 512;
    private static final Set<String> NOT_IN_KEY = Set.of("index", "wait", "stale", "consistent", "max_stale", "token");

    private final Registry registry;
    private final BlockingQueries blocking;

    private final AsyncCache<Key, AdminResponse> responses;

    private record Key(
            String path, Map<String, List<String>> parameters, long index, String user, long accessRevision) {
        int bytes() {
            return ENTRY_OVERHEAD_BYTES * (1 + parameters.size())
                    + 2 * (path.length() + parameters.toString().length());
        }
    }

    Reads(Registry registry, BlockingQueries blocking, long cacheBytes) {
        this.registry = registry;
        this.blocking = blocking;

        this.responses = Caffeine.newBuilder()
                .maximumWeight(cacheBytes)
                .<Key, AdminResponse>weigher(
                        (key, response) -> key.bytes() + response.body().length())
                .expireAfterWrite(CACHE_TTL)
                .executor(Runnable::run)
                .buildAsync();
    }

    /** @param ended completes when the client no longer waits */
    CompletableFuture<AdminResponse> serve(Call call, Routes.Query query, CompletableFuture<?> ended) {
        Bytes topic = query.topic().apply(call);
        // Some clients send -1 for no index.
        long index = call.parameter("index").startsWith("-") ? 0 : call.unsigned("index");
        if (index == 0) {
            return read(call, query, topic);
        }
        return awaitChange(call, topic, index, ended).thenCompose(_ -> read(call, query, topic));
    }

    /** Waits for one change of the topic if the client has the current hash. The hash may then still be the same, which Consul allows too. */
    CompletableFuture<AdminResponse> serve(Call call, Routes.Hashed read, CompletableFuture<?> ended) {
        Bytes topic = read.topic().apply(call);
        long index = registry.replica().snapshot().indexOf(topic);
        Supplier<CompletableFuture<AdminResponse>> current =
                () -> Tasks.supply(() -> read.response().apply(call), call.executor());
        return current.get().thenCompose(response -> {
            if (!call.parameter(read.parameter()).equals(response.headers().get(read.header()))) {
                return CompletableFuture.completedFuture(response);
            }
            return awaitChange(call, topic, index, ended).thenCompose(_ -> current.get());
        });
    }

    private CompletableFuture<Boolean> awaitChange(Call call, Bytes topic, long index, CompletableFuture<?> ended) {
        CompletableFuture<Boolean> changed = blocking.await(
                topic, index, timeout(call), () -> call.permissions().hasAny());
        ended.whenComplete((_, _) -> changed.cancel(false));
        return changed;
    }

    private Duration timeout(Call call) {
        Duration requested = GoDuration.parse(call.parameter("wait"));
        long millis =
                requested.isZero() ? WAIT_DEFAULT.toMillis() : Math.min(requested.toMillis(), WAIT_MAX.toMillis());
        return Duration.ofMillis(
                millis + registry.node().environment().randomness().nextInt((int) millis / JITTER_DIVISOR + 1));
    }

    private CompletableFuture<AdminResponse> read(Call call, Routes.Query query, Bytes topic) {
        boolean barrier = needsBarrier(call, query.linearizable());
        return snapshot(call, barrier).thenCompose(snapshot -> {
            long index = snapshot.indexOf(topic);
            return cached(call, index, () -> query.response().apply(call, snapshot.catalog()))
                    .thenApply(response -> withHeaders(response, index, barrier, registry.topology()));
        });
    }

    static boolean needsBarrier(Call call, boolean byDefault) {
        if (call.flag("stale") && call.flag("consistent")) {
            throw RegistryException.invalid("Cannot specify ?stale with ?consistent, conflicting semantics.");
        }
        return call.flag("consistent")
                || (call.has("max_stale")
                        ? call.registry()
                                        .topology()
                                        .staleness()
                                        .compareTo(GoDuration.parse(call.parameter("max_stale")))
                                > 0
                        : byDefault && !call.flag("stale"));
    }

    static CompletableFuture<Snapshot> snapshot(Call call, boolean barrier) {
        Replica replica = call.registry().replica();
        return barrier ? replica.catchUp() : CompletableFuture.completedFuture(replica.snapshot());
    }

    private CompletableFuture<AdminResponse> cached(Call call, long index, Supplier<AdminResponse> response) {
        Map<String, List<String>> parameters = new HashMap<>(call.parameters());
        parameters.keySet().removeAll(NOT_IN_KEY);
        Key key = new Key(
                call.path(),
                parameters,
                index,
                Caller.nameOf(call.caller()),
                registry.node().access().state().revision());
        call.permissions().requireAny();
        // Caffeine would log a future that fails.
        return responses.get(
                key, (_, _) -> Tasks.supply(response::get, call.executor()).exceptionally(Responses::error));
    }

    static AdminResponse withHeaders(AdminResponse response, long index, boolean barrier, Topology topology) {
        boolean current = barrier || !topology.isStale();
        return new AdminResponse(
                response.status(),
                response.contentType(),
                response.body(),
                Map.of(
                        "X-Consul-Index",
                        Long.toString(index),
                        "X-Consul-KnownLeader",
                        Boolean.toString(current),
                        "X-Consul-LastContact",
                        current ? "0" : Long.toString(topology.staleness().toMillis()),
                        "X-Consul-Effective-Consistency",
                        barrier ? "consistent" : "stale"),
                Optional.empty());
    }
}
