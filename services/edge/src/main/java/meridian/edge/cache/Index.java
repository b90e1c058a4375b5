package meridian.edge.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of one tier, evicted by W-TinyLFU and sorted by URL for purges. Thread-safe. */
final class Index<V extends Index.Entry> {
    private final Cache<CacheKey, V> entries;
    private final Policy.Eviction<CacheKey, V> eviction;
    private final NavigableSet<CacheKey> sorted = new ConcurrentSkipListSet<>();
    private final Listener<V> listener;

    /** What purges match. */
    interface Entry {
        CacheKey key();

        List<String> tags();
    }

    /** Called atomically with each change of a key. It must not block. */
    @FunctionalInterface
    interface Listener<V> {
        void changed(@Nullable V before, @Nullable V after);
    }

    Index(long weightMax, ToIntFunction<V> weigher, Listener<V> listener) {
        this.listener = listener;
        this.entries = Caffeine.newBuilder()
                // Evicts before a write returns, so that the limit holds.
                .executor(Runnable::run)
                .maximumWeight(weightMax)
                .<CacheKey, V>weigher((_, entry) -> weigher.applyAsInt(entry))
                .evictionListener((key, entry, _) -> changed(Objects.requireNonNull(key), entry, null))
                .build();
        this.eviction = entries.policy().eviction().orElseThrow();
    }

    private void changed(CacheKey key, @Nullable V before, @Nullable V after) {
        if (after == null) {
            sorted.remove(key);
        } else if (before == null) {
            sorted.add(key);
        }
        listener.changed(before, after);
    }

    /** Counts as a use. */
    @Nullable
    V get(CacheKey key) {
        return entries.getIfPresent(key);
    }

    /** Does not count as a use. */
    @Nullable
    V peek(CacheKey key) {
        return entries.policy().getIfPresentQuietly(key);
    }

    /** Changes an entry atomically, and weighs it again. Null stands for none. */
    void update(CacheKey key, Function<@Nullable V, @Nullable V> change) {
        entries.asMap().compute(key, (_, before) -> {
            V after = change.apply(before);
            changed(key, before, after);
            return after;
        });
    }

    /**
     * Applies a purge. Only tags need a scan of all entries.
     *
     * @param expire makes an entry stale, for a soft purge
     * @return the keys that it matched
     */
    List<CacheKey> purge(Purge purge, UnaryOperator<V> expire) {
        List<CacheKey> keys = matching(purge).toList();
        keys.forEach(key -> update(key, entry -> entry != null && purge.soft() ? expire.apply(entry) : null));
        return keys;
    }

    Stream<CacheKey> matching(Purge purge) {
        Stream<CacheKey> byUrl = purge.urls().stream().flatMap(url -> from(url, url::equals));
        Stream<CacheKey> byPrefix =
                purge.prefixes().stream().flatMap(prefix -> from(prefix, url -> url.startsWith(prefix)));
        Stream<CacheKey> byTag = purge.tags().isEmpty()
                ? Stream.empty()
                : entries.asMap().values().stream()
                        .filter(entry -> !Collections.disjoint(purge.tags(), entry.tags()))
                        .map(Entry::key);
        return Stream.concat(Stream.concat(byUrl, byPrefix), byTag).distinct();
    }

    private Stream<CacheKey> from(String first, Predicate<String> isWithin) {
        return sorted.tailSet(CacheKey.first(first), true).stream().takeWhile(key -> isWithin.test(key.url()));
    }

    Stream<V> all() {
        return entries.asMap().values().stream();
    }

    long size() {
        return entries.estimatedSize();
    }

    long weight() {
        return eviction.weightedSize().orElse(0);
    }
}
