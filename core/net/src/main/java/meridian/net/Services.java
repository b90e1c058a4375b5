package meridian.net;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The registry of this node's request handlers. */
final class Services {
    private final Map<Integer, Transport.Handler> handlers = new ConcurrentHashMap<>();

    private final Map<Integer, String> names = new ConcurrentHashMap<>();

    void serve(Service service, Transport.Handler handler) {
        String owner = names.putIfAbsent(service.number(), service.name());
        if (owner != null && !owner.equals(service.name())) {
            throw new IllegalStateException(
                    "The services " + owner + " and " + service.name() + " have the same number");
        }
        handlers.put(service.number(), handler);
    }

    Optional<Transport.Handler> find(int number) {
        return Optional.ofNullable(handlers.get(number));
    }
}
