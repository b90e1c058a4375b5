package meridian.edge.cache;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * Limits of a gateway's cache, and who may purge it.
 *
 * @param memory bytes of heap for stored responses, including the index of those on disk
 * @param buffers bytes of heap for responses that are in transit and not stored in memory
 * @param disk bytes of files; 0 for no disk cache
 * @param objectMax larger responses are stored in slices, or not at all
 * @param offlineMax how long stored responses are served without contact to the cluster
 */
public record CacheConfig(
        long memory,
        long buffers,
        long disk,
        int objectMax,
        int slice,
        Duration offlineMax,
        Optional<String> purgeToken,
        List<String> purgeRoles) {
    private static final int TOKEN_LENGTH_MIN = 16;

    public CacheConfig {
        purgeRoles = List.copyOf(purgeRoles);
        if (slice > objectMax) {
            throw new IllegalArgumentException("slice exceeds object-max: lower the first or raise the second");
        }
        if (purgeToken.filter(token -> token.length() < TOKEN_LENGTH_MIN).isPresent()) {
            throw new IllegalArgumentException("purge-token needs " + TOKEN_LENGTH_MIN + " or more characters");
        }
    }

    public static CacheConfig read(Fields fields) {
        return new CacheConfig(
                fields.value("memory", Kinds.MEMORY, "15%", "Memory for stored responses."),
                fields.value(
                        "buffers",
                        Kinds.MEMORY,
                        "8%",
                        "Memory for responses in transit from origins and the disk; without it requests bypass the cache."),
                fields.value("disk", Kinds.BYTES_OR_NONE, "0", "Disk space for stored responses; 0 for none."),
                fields.value(
                        "object-max",
                        Kinds.SIZE,
                        "8MiB",
                        "Larger responses are stored in slices if the origin supports ranges, and otherwise not at all."),
                fields.value("slice", Kinds.SIZE, "1MiB", "The size of a slice."),
                fields.value(
                        "offline-max",
                        Kinds.DURATION,
                        "30s",
                        "How long a node that is cut off from its cluster, and may miss purges, serves stored responses."),
                fields.optional("purge-token", Kinds.TEXT, "A bearer token that authorizes PURGE requests."),
                fields.values("purge-roles", Kinds.TEXT, "Roles whose users' API tokens authorize PURGE requests."));
    }

    /** Whether the gateway handles PURGE requests itself. */
    public boolean acceptsPurges() {
        return purgeToken.isPresent() || !purgeRoles.isEmpty();
    }

    /** Whether a cache with the other configuration would behave the same. */
    public boolean hasLimitsOf(CacheConfig other) {
        return equals(new CacheConfig(
                other.memory,
                other.buffers,
                other.disk,
                other.objectMax,
                other.slice,
                other.offlineMax,
                purgeToken,
                purgeRoles));
    }
}
