package meridian.edge;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.edge.balance.EndpointInfo;
import meridian.edge.service.EndpointResolver;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.watch.KeyRangeWatcher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Endpoint discovery from the store. Each endpoint is the value of a key under the service's name, such as {@code
 * 10.0.0.1:80 weight 2}; with a lease, the key expires when the endpoint dies.
 */
record StoreDirectory(Store store) implements EndpointResolver {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    @Override
    public Watch watch(String name, Consumer<List<EndpointInfo>> listener) {
        KeyRange below = KeyRange.prefix(Bytes.utf8(name.endsWith("/") ? name : name + "/"));
        KeyRangeWatcher keys = KeyRangeWatcher.follow(store, below, found -> listener.accept(places(found)));
        return keys::close;
    }

    private static List<EndpointInfo> places(List<KeyValue> found) {
        List<EndpointInfo> places = new ArrayList<>();
        for (KeyValue each : found) {
            try {
                places.add(EndpointInfo.parse(each.value().toUtf8()));
            } catch (IllegalArgumentException e) {
                LOG.warn(
                        "Ignoring key {}, which is not a valid endpoint: {}",
                        each.key().toUtf8(),
                        e.getMessage());
            }
        }
        return places;
    }
}
