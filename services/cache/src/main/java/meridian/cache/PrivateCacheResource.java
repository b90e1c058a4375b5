package meridian.cache;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Formats;
import meridian.cache.PrivateCacheKind.Spec;
import meridian.cache.PrivateCacheKind.Status;
import meridian.component.NodeContext;
import meridian.server.Refusal;
import meridian.store.log.FeatureLevel;

/** Serves {@link PrivateCacheKind}. Those who may read an application can see its cache's settings, and only root can change them. */
record PrivateCacheResource(NodeContext node, CacheConfig config, ApplicationCaches caches)
        implements Resource<Spec, Status> {
    /** The rest is left to the shared cache. */
    private static final double RESERVED_SHARE_MAX = 0.75;

    @Override
    public PrivateCacheKind kind() {
        return PrivateCacheKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() ? Resource.super.denial(user, use, name) : Denials.ofRoot(user);
    }

    @Override
    public Collection<String> names() {
        return caches.specRow("").below().keySet();
    }

    @Override
    public Optional<Spec> find(String name) {
        return caches.specRow(name).get();
    }

    @Override
    public Status status(Request request, String name) {
        return caches.statusOf(name);
    }

    @Override
    public void check(Request request, Change<Spec> change) {
        Refusal.unless(
                node.group().featureLevel() >= FeatureLevel.PRIVATE_CACHES,
                REFUSED,
                "Older nodes would ignore it: upgrade all nodes, and run `meridian upgrade finish`.");
        Refusal.unless(
                !config.mayHaveDurableKeys(ApplicationCaches.prefix(change.name())),
                REFUSED,
                "The application may have durable keys, which a private cache cannot have: see cache.durable.");
        Map<String, Spec> all = new HashMap<>(caches.specRow("").below());
        all.remove(change.name());
        long reserved = all.values().stream()
                .mapToLong(spec -> spec.memoryBytes(config.memory()))
                .sum();
        long available = Math.max(0, (long) (config.memory() * RESERVED_SHARE_MAX) - reserved);
        long wanted = change.wanted().memoryBytes(config.memory());
        boolean grows =
                change.current().isEmpty() || wanted > change.current().get().memoryBytes(config.memory());
        Refusal.unless(
                wanted <= available || !grows,
                REFUSED,
                "It needs " + Formats.bytes(wanted) + ", but only " + Formats.bytes(available)
                        + " are left for private caches: lower its memory, or raise cache.memory on the nodes.");
    }

    @Override
    public void apply(Request request, Change<Spec> change) {
        caches.declarePrivate(change.name(), change.wanted());
    }

    @Override
    public void delete(Request request, String name) {
        caches.deletePrivate(name);
    }
}
