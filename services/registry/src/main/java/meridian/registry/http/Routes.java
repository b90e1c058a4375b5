package meridian.registry.http;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.RegistryException;
import meridian.server.AdminResponse;

/** The API's endpoints by method and path below {@code /v1/}. A path that ends with a slash is followed by a name. */
final class Routes {
    private static final String BASE = "/v1/";
    private static final int DEPTH_MAX = 5;

    private final Map<String, Map<String, Route>> byPath = new HashMap<>();

    /** Its functions run on a small pool, and must not block. */
    sealed interface Route {}

    /**
     * A read that supports blocking queries. Its response is shared by equal requests until its topic changes.
     *
     * @param linearizable by default; the parameters {@code stale} and {@code consistent} override it
     */
    record Query(boolean linearizable, Function<Call, Bytes> topic, BiFunction<Call, Catalog, AdminResponse> response)
            implements Route {}

    /**
     * A read that a client watches by a hash of its content, instead of an index.
     *
     * @param parameter of the request, with the hash that the client has
     * @param header of the response, with the current hash
     */
    record Hashed(String parameter, String header, Function<Call, Bytes> topic, Function<Call, AdminResponse> response)
            implements Route {}

    record Action(Function<Call, CompletableFuture<AdminResponse>> response) implements Route {}

    record Match(Route route, String name) {}

    /** Served by this node's replica, also without a leader. */
    void lookup(String path, Function<Call, Bytes> topic, BiFunction<Call, Catalog, AdminResponse> response) {
        add("GET", path, new Query(false, topic, response));
    }

    void linearizable(String path, Function<Call, Bytes> topic, BiFunction<Call, Catalog, AdminResponse> response) {
        add("GET", path, new Query(true, topic, response));
    }

    void get(String path, Function<Call, AdminResponse> response) {
        action("GET", path, response.andThen(CompletableFuture::completedFuture));
    }

    void action(String method, String path, Function<Call, CompletableFuture<AdminResponse>> response) {
        add(method, path, new Action(response));
    }

    void hashed(String path, Hashed route) {
        add("GET", path, route);
    }

    private void add(String method, String path, Route route) {
        byPath.computeIfAbsent(BASE + path, _ -> new TreeMap<>()).put(method, route);
    }

    Match match(String method, String path) {
        String longest = "";
        for (int depth = 0, end = 0; depth <= DEPTH_MAX && end >= 0; depth++) {
            end = path.indexOf('/', end + 1);
            String prefix = end < 0 ? path : path.substring(0, end + 1);
            longest = byPath.containsKey(prefix) ? prefix : longest;
        }
        Map<String, Route> methods = byPath.get(longest);
        if (methods == null) {
            throw path.startsWith(BASE)
                    ? RegistryException.unsupported("this part of Consul's API")
                    : RegistryException.notFound("Consul's API is below " + BASE + ".");
        }
        Route route = methods.get(method);
        if (route == null) {
            throw new RegistryException(
                    AdminResponse.METHOD_NOT_ALLOWED,
                    "Method not allowed: use " + String.join(" or ", methods.keySet()) + ".");
        }
        return new Match(route, path.substring(longest.length()));
    }
}
