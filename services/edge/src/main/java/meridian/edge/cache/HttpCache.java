package meridian.edge.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Environment;
import meridian.edge.http.Encoding;
import org.jspecify.annotations.Nullable;

/** The stored responses of a gateway, in memory and on disk, and the fills in progress. Thread-safe. */
public final class HttpCache implements AutoCloseable {
    /** Fractions of the memory: for the index of the disk, and for each of the two tables about URLs. */
    private static final int INDEX_SHARE = 8;

    private static final int TABLE_SHARE = 64;
    private static final int TABLE_OVERHEAD = 200;
    private static final int VARIANTS_LISTED = 100;
    private static final int HITS_PER_TOUCH = 16;

    private final CacheConfig config;
    private final Environment ports;
    private final PurgeHistory history = new PurgeHistory();
    private final BufferBudget budget;
    private final Index<CachedResponse> memory;
    private final @Nullable DiskTier disk;
    private final Compressor compressor;
    private final Body empty;
    private final Map<CacheKey, Fill> fills = new ConcurrentHashMap<>();

    /** By primary key, the request headers that its latest response varies on. */
    private final Cache<CacheKey, List<String>> varyNames;

    /** Why the latest response of a key was not stored. Requests for it do not wait for each other (hit-for-miss). */
    private final Cache<CacheKey, String> refusals;

    private final PurgeProgress progress;
    private volatile Collection<KeyConfig> keyOverrides = List.of();

    /**
     * Where a cache runs.
     *
     * @param folder for its files
     * @param isDiskFull whether the disk has reached its reserve
     * @param isReplicated whether purges come from a cluster's log, which it must follow before it is used
     */
    public record Host(Path folder, Environment ports, BooleanSupplier isDiskFull, boolean isReplicated) {}

    /** @param diskError why the last write failed */
    public record Usage(
            long memoryBytes,
            long memoryEntries,
            long bufferBytes,
            long diskBytes,
            long diskEntries,
            long diskErrors,
            Optional<String> diskError) {}

    public HttpCache(CacheConfig config, Host host) {
        this.config = config;
        this.ports = host.ports;
        this.budget = new BufferBudget(config.buffers());
        this.compressor = new Compressor(budget);
        this.empty = new Body(budget, new byte[0]);
        if (config.disk() == 0) {
            // Files from an earlier configuration would miss the purges from now on.
            ports.disk().delete(host.folder);
        }
        long tableMax = config.memory() / TABLE_SHARE;
        long indexMax = config.disk() == 0 ? 0 : config.memory() / INDEX_SHARE;
        this.varyNames = table(tableMax);
        this.refusals = table(tableMax);
        this.memory =
                new Index<>(config.memory() - indexMax - 2 * tableMax, CachedResponse::weight, HttpCache::countEntries);
        this.disk = config.disk() == 0
                ? null
                : new DiskTier(host.folder, config, indexMax, ports, host.isDiskFull, history, budget);
        this.progress = new PurgeProgress(
                disk == null ? OptionalLong.empty() : OptionalLong.of(disk.open(this::learnVary)),
                host.isReplicated,
                config.offlineMax(),
                ports.ticker());
    }

    private static <V> Cache<CacheKey, V> table(long bytes) {
        return Caffeine.newBuilder()
                .executor(Runnable::run)
                .maximumWeight(bytes)
                .<CacheKey, V>weigher((key, value) ->
                        TABLE_OVERHEAD + key.weight() + 2 * value.toString().length())
                .build();
    }

    private static void countEntries(@Nullable CachedResponse before, @Nullable CachedResponse after) {
        if (after != null) {
            after.body().addEntries(1);
        }
        if (before != null) {
            before.body().addEntries(-1);
        }
    }

    public CacheConfig config() {
        return config;
    }

    public PurgeHistory history() {
        return history;
    }

    public PurgeProgress progress() {
        return progress;
    }

    /** In Unix milliseconds. */
    public long now() {
        return ports.clock().unixMillis();
    }

    /** @param overrides of all routes, so that a purge finds a URL whose parameters are not all in the key */
    public void setKeyOverrides(Collection<KeyConfig> overrides) {
        keyOverrides = List.copyOf(overrides);
    }

    /** The key of a request's variant, as far as it is known what the response varies on. */
    public CacheKey select(CacheKey primary, Supplier<HttpHeaders> request) {
        List<String> names = varyNames.getIfPresent(primary);
        return names == null ? primary : primary.select(names, request.get());
    }

    void learnVary(CacheKey key) {
        if (key.variant().isEmpty()) {
            varyNames.invalidate(key.primary());
        } else {
            varyNames.put(key.primary(), key.varyNames());
        }
    }

    public @Nullable CachedResponse fromMemory(CacheKey key) {
        CachedResponse found = memory.get(key);
        if (found != null && found.hits().incrementAndGet() % HITS_PER_TOUCH == 1 && disk != null) {
            disk.touch(key);
        }
        return found;
    }

    /** Reads a response and adds it to the memory. Null if it is known at once that there is none. */
    public @Nullable CompletableFuture<Optional<CachedResponse>> fromDisk(CacheKey key) {
        if (disk == null) {
            return null;
        }
        PurgeHistory.Position since = history.position();
        return disk.read(
                key,
                read -> history.addUnlessPurged(
                        since, read, () -> memory.update(key, newer -> newer == null ? read : newer)));
    }

    /** Whether there is memory for a further response in transit. */
    public boolean hasBuffers() {
        return budget.hasRoom(Body.WINDOW);
    }

    /** Why the latest response of the key could not be stored; empty if it could, or if there was none. */
    public String refusal(CacheKey key) {
        return Objects.requireNonNullElse(refusals.getIfPresent(key), "");
    }

    void markStorable(CacheKey key) {
        refusals.invalidate(key);
    }

    /** @param isGeneral whether it supersedes the stored response */
    void markNotStorable(CacheKey key, String reason, boolean isGeneral) {
        refusals.put(key, reason);
        if (isGeneral) {
            memory.update(key, _ -> null);
            if (disk != null) {
                disk.remove(key);
            }
        }
    }

    /**
     * Joins the fill of the key, or creates one that others may join.
     *
     * @param since taken before the cache was searched
     * @param waiter null to validate in the background
     * @return the fill that the caller must start; empty if there is one already
     */
    public Optional<Fill> joinOrCreate(Fill.Spec spec, PurgeHistory.Position since, Fill.@Nullable Waiter waiter) {
        while (true) {
            Fill running = fills.get(spec.key());
            if (running != null && (waiter == null ? running.isJoinable() : running.join(waiter))) {
                return Optional.empty();
            }
            CachedResponse stored = running == null && spec.key().slice() == 0 ? memory.peek(spec.key()) : null;
            if (stored != null && stored.freshness().isFresh(now())) {
                // A fill has ended since the search.
                if (waiter != null) {
                    waiter.responded(
                            new Fill.Result(stored, stored.status().code(), "", true),
                            stored.body().open());
                }
                return Optional.empty();
            }
            Fill fill = new Fill(this, spec, since, waiter);
            if (running == null
                    ? fills.putIfAbsent(spec.key(), fill) == null
                    : fills.replace(spec.key(), running, fill)) {
                return Optional.of(fill);
            }
        }
    }

    /** As above, for a fill that no other request joins. */
    public Fill create(Fill.Spec spec, PurgeHistory.Position since, Fill.Waiter waiter) {
        return new Fill(this, spec, since, waiter);
    }

    void forget(Fill fill) {
        fills.remove(fill.key(), fill);
    }

    void store(CachedResponse response, boolean isPersistent, PurgeHistory.Position since) {
        CachedResponse before = memory.peek(response.key());
        boolean isValidation = before != null && before.body() == response.body();
        if (before != null && isValidation) {
            response.hits().set(before.hits().get());
        }
        boolean isStored = history.addUnlessPurged(since, response, () -> memory.update(response.key(), _ -> response));
        // A response that is validated for each use would be written each time.
        if (isStored
                && disk != null
                && isPersistent
                && !(isValidation && response.freshness().isNeverFresh())) {
            disk.write(response, since);
        }
    }

    public static boolean isCompressible(CachedResponse response) {
        return response.isStorable()
                && !response.isSliced()
                && Compressor.isCompressible(response.headers(), response.length());
    }

    /** The compressed body of a complete response; empty if it is to be sent as it is. */
    public CompletableFuture<Optional<Body>> compress(CachedResponse response, Encoding encoding) {
        return compressor.compress(response.body(), encoding, () -> memory.update(response.key(), same -> same));
    }

    /** A copy that does not retain the body. */
    public CachedResponse headOf(CachedResponse response) {
        return response.withBody(empty, response.length());
    }

    /** Returns the number of responses that it matched. Tags need a scan, so they must not be purged on an event loop. */
    public long purge(Purge requested) {
        Purge purge = requested.withKeysOf(keyOverrides);
        long now = now();
        Set<CacheKey> keys = new HashSet<>();
        history.apply(purge, () -> {
            keys.addAll(memory.purge(purge, response -> response.expiredAt(now)));
            keys.addAll(disk == null ? List.of() : disk.purge(purge, now));
        });
        return keys.stream().filter(key -> key.slice() == 0).count();
    }

    /** Makes the purges so far durable. Completes with whether that succeeded. */
    public CompletableFuture<Boolean> checkpoint() {
        return disk == null
                ? CompletableFuture.completedFuture(true)
                : disk.checkpoint(progress.applied().orElse(0));
    }

    BufferBudget budget() {
        return budget;
    }

    public Usage usage() {
        return disk == null
                ? new Usage(memory.weight(), memory.size(), budget.used(), 0, 0, 0, Optional.empty())
                : new Usage(
                        memory.weight(),
                        memory.size(),
                        budget.used(),
                        disk.bytes(),
                        disk.index().size(),
                        disk.errors(),
                        disk.writeError());
    }

    /** The responses in memory with the most hits. */
    public List<StoredObject> top(int count) {
        // Hits change during the search, so they are read once.
        Queue<Map.Entry<Integer, CachedResponse>> best = new PriorityQueue<>(Map.Entry.comparingByKey());
        memory.all().filter(response -> response.key().slice() == 0).forEach(response -> {
            best.add(Map.entry(response.hits().get(), response));
            if (best.size() > count) {
                best.remove();
            }
        });
        return best.stream()
                .sorted(Map.Entry.<Integer, CachedResponse>comparingByKey().reversed())
                .map(each -> StoredObject.of(
                        each.getValue(), true, isOnDisk(each.getValue().key()), now()))
                .toList();
    }

    private boolean isOnDisk(CacheKey key) {
        return disk != null && disk.index().peek(key) != null;
    }

    /** What is stored for a URL. Blocks. */
    public List<StoredObject> objectsOf(String url) {
        Purge matcher = matcher(url);
        return Stream.concat(
                        memory.matching(matcher),
                        disk == null ? Stream.empty() : disk.index().matching(matcher))
                .filter(key -> key.slice() == 0)
                .distinct()
                .limit(VARIANTS_LISTED)
                .flatMap(key -> describe(key).stream())
                .toList();
    }

    /** Why the latest responses of a URL were not stored, as in Cache-Status. */
    public List<String> refusalsOf(String url) {
        Set<String> urls = matcher(url).urls();
        return refusals.asMap().entrySet().stream()
                .filter(refusal -> urls.contains(refusal.getKey().url()))
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
    }

    private Purge matcher(String url) {
        return Purge.parse(List.of(url), List.of(), List.of(), false).withKeysOf(keyOverrides);
    }

    private Optional<StoredObject> describe(CacheKey key) {
        CachedResponse inMemory = memory.peek(key);
        return Optional.ofNullable(inMemory)
                .or(() -> disk == null ? Optional.empty() : disk.peek(key))
                .map(response -> StoredObject.of(response, inMemory != null, isOnDisk(key), now()));
    }

    /** Requests that still use it bypass it from now on. */
    @Override
    public void close() {
        progress.close();
        compressor.close();
        if (disk != null) {
            disk.close();
        }
    }
}
