package meridian.component;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The interfaces that components offer to each other, such as {@link Topics}. They are found by type, since the core names no component. */
public final class ComponentServices {
    private final Map<Class<?>, CompletableFuture<Object>> offers = new ConcurrentHashMap<>();

    public <T> void offer(Class<T> type, T service) {
        if (!offerOf(type).complete(service)) {
            throw new IllegalStateException("two components offer a " + type.getSimpleName());
        }
    }

    /** Returns empty if the component is disabled, or has not started yet. */
    public <T> Optional<T> find(Class<T> type) {
        CompletableFuture<Object> offer = offerOf(type);
        return offer.isDone() ? Optional.of(type.cast(offer.join())) : Optional.empty();
    }

    /** Completes when a component has offered it, which a disabled one never does. */
    public <T> CompletableFuture<T> await(Class<T> type) {
        return offerOf(type).thenApply(type::cast);
    }

    private CompletableFuture<Object> offerOf(Class<?> type) {
        return offers.computeIfAbsent(type, _ -> new CompletableFuture<>());
    }

    /** Returns the service of a component that always starts before the caller. */
    public <T> T use(Class<T> type) {
        return find(type)
                .orElseThrow(() -> new IllegalStateException("no started component offers a " + type.getSimpleName()
                        + ": the order of components is wrong"));
    }
}
