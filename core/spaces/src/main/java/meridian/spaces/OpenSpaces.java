package meridian.spaces;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import meridian.access.Authorizer;
import meridian.component.NodeContext;
import meridian.store.Store;

/** The stores of the clients' spaces on this node, including the default one. */
public final class OpenSpaces implements Spaces.Listener {
    private final Map<String, Store> stores = new ConcurrentHashMap<>();

    public OpenSpaces(NodeContext node) {
        stores.put(Spaces.DEFAULT, node.store());
        node.services().find(Spaces.class).ifPresent(all -> all.listen(this));
    }

    public Optional<Store> find(String name) {
        return Optional.ofNullable(stores.get(name));
    }

    /** Those in which the user has a permission. */
    public List<String> names(Authorizer user) {
        return stores.keySet().stream()
                .filter(name -> user.hasAny(Spaces.kindOf(name)))
                .sorted()
                .toList();
    }

    @Override
    public void opened(String name, Store store, int port) {
        if (!name.startsWith(Spaces.INTERNAL)) {
            stores.put(name, store);
        }
    }

    @Override
    public void closing(String name) {
        stores.remove(name);
    }
}
