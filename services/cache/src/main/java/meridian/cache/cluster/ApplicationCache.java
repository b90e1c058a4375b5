package meridian.cache.cluster;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.base.Bytes;

/**
 * The cache that has the keys of one application, as a {@link Router} or a {@link CacheSelector} sees it.
 *
 * @param prefix of its keys
 * @param isOpen whether the keys have been moved here from the shared cache. Until then their commands wait
 * @param isDown whether no node in its regions is reachable
 * @param refusal why this node does not serve the keys
 */
public record ApplicationCache(
        Bytes prefix,
        CacheCluster cluster,
        BooleanSupplier isOpen,
        BooleanSupplier isDown,
        Supplier<Optional<String>> refusal) {
    public boolean has(byte[] key) {
        return Bytes.wrap(key).startsWith(prefix);
    }

    /** Returns the error reply while this node may not or cannot serve it. */
    Optional<String> error() {
        Optional<String> reason = refusal.get();
        if (reason.isPresent()) {
            return Optional.of("NOPERM " + reason.get());
        }
        return isDown.getAsBoolean() ? Optional.of(KeySlots.DOWN) : Optional.empty();
    }
}
