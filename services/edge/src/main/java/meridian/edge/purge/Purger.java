package meridian.edge.purge;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.edge.cache.HttpCache;
import meridian.edge.cache.Purge;
import meridian.server.Refusal;

/** Purges all caches that a gateway is responsible for. */
@FunctionalInterface
public interface Purger {
    /**
     * Blocks until each cache has applied the purge or timed out.
     *
     * @throws Refusal if it was not accepted, or may not have been
     */
    PurgeResult purge(Purge purge);

    /** Returns the purger of a standalone gateway. */
    static Purger local(Supplier<Optional<HttpCache>> current) {
        return purge -> {
            HttpCache cache =
                    current.get().orElseThrow(() -> new Refusal(REFUSED, "No route of this gateway has a cache."));
            long objects = cache.purge(purge);
            if (!cache.checkpoint().join()) {
                throw new Refusal(
                        REFUSED, "Failed to delete the files of purged responses: a restart would serve them again.");
            }
            return new PurgeResult(true, objects, List.of());
        };
    }
}
