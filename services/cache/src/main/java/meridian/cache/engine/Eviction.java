package meridian.cache.engine;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Eviction policies. */
public enum Eviction {
    /** No eviction: commands that need more memory are refused. */
    NOEVICTION(false),
    /** Least frequently used. */
    ALLKEYS_LFU(false),
    /** Least recently used. */
    ALLKEYS_LRU(false),
    ALLKEYS_RANDOM(false),
    VOLATILE_LFU(true),
    VOLATILE_LRU(true),
    VOLATILE_RANDOM(true),
    /** Shortest TTL. */
    VOLATILE_TTL(true);

    private final boolean volatileOnly;

    Eviction(boolean volatileOnly) {
        this.volatileOnly = volatileOnly;
    }

    /** Whether it spares keys without an expiry. */
    boolean isVolatileOnly() {
        return volatileOnly;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Optional<Eviction> parse(String word) {
        return Arrays.stream(values()).filter(each -> each.word().equals(word)).findFirst();
    }
}
