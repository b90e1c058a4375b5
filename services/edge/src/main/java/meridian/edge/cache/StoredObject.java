package meridian.edge.cache;

import java.util.List;

/**
 * The description of a stored response, for operators.
 *
 * @param url with scheme and port
 * @param vary the names of the request headers that select it; their values may be secret
 * @param ttlSeconds negative if it is stale
 */
public record StoredObject(
        String url,
        List<String> vary,
        int status,
        long bytes,
        long ageSeconds,
        long ttlSeconds,
        int hits,
        List<String> tags,
        boolean inMemory,
        boolean onDisk) {

    static StoredObject of(CachedResponse response, boolean inMemory, boolean onDisk, long now) {
        CacheKey key = response.key();
        String origin = key.context().substring(0, key.context().indexOf(' '));
        return new StoredObject(
                origin + key.url().substring(Math.max(0, key.url().indexOf('/'))),
                key.varyNames(),
                response.status().code(),
                response.length(),
                response.freshness().ageSeconds(now),
                response.freshness().ttlSeconds(now),
                response.hits().get(),
                response.tags(),
                inMemory,
                onDisk);
    }
}
