package meridian.coordination;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reference-counted objects by key. The first user creates one, and the last closes it. */
final class ReferenceCounted<K, V> {
    private final Function<K, V> create;
    private final Consumer<V> end;
    private final Map<K, Open<V>> open = new ConcurrentHashMap<>();

    ReferenceCounted(Function<K, V> create, Consumer<V> end) {
        this.create = create;
        this.end = end;
    }

    /** @param users the reference count */
    private record Open<V>(V value, int users) {}

    /** Each enter needs exactly one leave. */
    V enter(K key) {
        return open.compute(
                        key,
                        (_, before) -> before == null
                                ? new Open<>(create.apply(key), 1)
                                : new Open<>(before.value, before.users + 1))
                .value;
    }

    /** The open object, without taking a reference. */
    Optional<V> peek(K key) {
        return Optional.ofNullable(open.get(key)).map(Open::value);
    }

    void leave(K key) {
        open.computeIfPresent(key, (_, before) -> {
            if (before.users > 1) {
                return new Open<>(before.value, before.users - 1);
            }
            end.accept(before.value);
            return null;
        });
    }
}
