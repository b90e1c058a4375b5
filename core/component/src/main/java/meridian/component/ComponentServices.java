package meridian.component;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The interfaces that components offer to each other, such as {@link Topics}. They are found by type, since the core names no component. */
public final class ComponentServices {
    private final Map<Class<?>, Object> offers = new ConcurrentHashMap<>();

    public <T> void offer(Class<T> type, T service) {
        if (offers.putIfAbsent(type, service) != null) {
            throw new IllegalStateException("two components offer a " + type.getSimpleName());
        }
    }

    /** Returns empty if the component is disabled, or has not started yet. */
    public <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(offers.get(type)).map(type::cast);
    }

    /** Returns the service of a component that always starts before the caller. */
    public <T> T use(Class<T> type) {
        return find(type)
                .orElseThrow(() -> new IllegalStateException("no started component offers a " + type.getSimpleName()
                        + ": the order of components is wrong"));
    }
}
