package meridian.component;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.access.Caller;

/** The cache for other components, with a caller's permissions. */
public interface CacheClient {
    /**
     * Blocks, and throws {@link meridian.server.Refusal} unless all writes are acknowledged.
     *
     * @param values by key; empty to delete the key
     */
    void write(Caller caller, Map<String, Optional<String>> values, Optional<Duration> timeToLive);

    /** Returns the length of a list, as {@code LLEN} does. It blocks and fails as {@link #write} does. */
    long listLength(Caller caller, String key);
}
