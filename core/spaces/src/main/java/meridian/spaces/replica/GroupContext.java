package meridian.spaces.replica;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import meridian.base.Ticker;
import meridian.spaces.SpacesConfig;
import meridian.spaces.catalogue.SystemGroup;
import meridian.spaces.health.Census;
import meridian.spaces.health.Reports;
import meridian.spaces.placement.CatalogueChanges;
import meridian.store.shard.GroupAdmin;
import meridian.store.shard.Router;

/**
 * What the groups of one node share.
 *
 * @param executor for work that may block, as calls of Ratis do
 */
public record GroupContext(
        SystemGroup first,
        SpacesConfig config,
        Census census,
        Reports reports,
        Router router,
        Executor executor,
        Ticker ticker) {
    public CatalogueChanges changes() {
        return new CatalogueChanges(first, config);
    }

    public GroupAdmin admin() {
        return new GroupAdmin(router);
    }

    /** Continues off the event loop that delivers the response. */
    public <T> CompletableFuture<?> then(CompletableFuture<T> request, Function<T, CompletableFuture<?>> next) {
        return request.thenComposeAsync(response -> next.apply(response).thenApply(_ -> true), executor);
    }
}
