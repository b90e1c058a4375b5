package meridian.server;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds the page for a request's method and path, and runs its handler on a virtual thread. */
record PageRouter(Map<String, AdminHandler> pages) implements HttpServer.Handler {
    /** A connection is closed if its client is silent, or its handler has not returned, for this long. */
    static final int TIMEOUT_SECONDS = 30;

    @Override
    public CompletableFuture<AdminResponse> handle(AdminRequest request, Runnable authenticated) {
        // The connection ends with this request, so it need not remain evictable.
        authenticated.run();
        // The server cancels only the copy, so a request takes effect even if its client does not wait.
        return Tasks.supply(() -> respond(request)).copy().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private AdminResponse respond(AdminRequest request) {
        try {
            return find(request.method() + " " + request.path()).respond(request);
        } catch (RuntimeException | Error e) {
            Tasks.failed("A request for " + request.path(), e);
            return AdminResponse.text(AdminResponse.UNAVAILABLE, "It failed: " + e.getMessage());
        }
    }

    private AdminHandler find(String route) {
        AdminHandler page = pages.get(route);
        for (int end = route.lastIndexOf('/'); page == null && end > 0; end = route.lastIndexOf('/', end - 1)) {
            page = pages.get(route.substring(0, end) + "/*");
        }
        return page == null ? this::notFound : page;
    }

    private AdminResponse notFound(AdminRequest request) {
        return pages.keySet().stream().anyMatch(known -> known.endsWith(" " + request.path()))
                ? AdminResponse.text(AdminResponse.METHOD_NOT_ALLOWED, "Method not allowed.")
                : AdminResponse.text(
                        AdminResponse.NOT_FOUND, "Not found. Available: " + String.join(", ", pages.keySet()));
    }
}
