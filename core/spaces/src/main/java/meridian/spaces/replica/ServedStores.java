package meridian.spaces.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import meridian.spaces.Spaces;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.store.Store;

/** The spaces that this node can serve, and the components that want to know. */
public final class ServedStores {
    private final Map<Integer, Served> served = new ConcurrentHashMap<>();
    private final List<Spaces.Listener> listeners = new ArrayList<>();

    private record Served(String name, Store store, int port) {}

    public Optional<Store> store(int space) {
        return Optional.ofNullable(served.get(space)).map(Served::store);
    }

    /** Not while a deleted space of the same name is still served. */
    synchronized void offer(Space space, SystemGroup first, Supplier<Store> store) {
        if (served.values().stream().noneMatch(each -> each.name.equals(space.name()))) {
            Served offered = new Served(space.name(), store.get(), first.ownPort(space));
            listeners.forEach(listener -> listener.opened(offered.name, offered.store, offered.port));
            served.put(space.number(), offered);
        }
    }

    synchronized void withdraw(IntPredicate spaces) {
        served.forEach((number, each) -> {
            if (spaces.test(number)) {
                served.remove(number);
                listeners.forEach(listener -> listener.closing(each.name));
            }
        });
    }

    public synchronized void listen(Spaces.Listener listener) {
        listeners.add(listener);
        served.values().forEach(each -> listener.opened(each.name, each.store, each.port));
    }
}
