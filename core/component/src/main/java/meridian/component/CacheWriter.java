package meridian.component;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.access.Caller;

/** Writes to the cache for other components, with a caller's permissions. */
public interface CacheWriter {
    /**
     * Blocks, and throws {@link meridian.server.Refusal} unless all writes are acknowledged.
     *
     * @param values by key; empty to delete the key
     */
    void write(Caller caller, Map<String, Optional<String>> values, Optional<Duration> timeToLive);
}
