package meridian.edge;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.edge.socket.Loops;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.HttpServer;
import meridian.server.Metrics;

/**
 * Admin listener: shows a gateway's status and lets operators drain endpoints. It is unauthenticated, so it listens on
 * loopback only.
 */
final class Admin implements AutoCloseable {
    private static final int OK = AdminResponse.OK;
    private static final String JSON = "application/json";

    private final Address wanted;
    private final Gateway gateway;
    private final HttpServer server;

    /** @throws IllegalArgumentException if the port cannot be bound */
    Admin(Address address, Gateway gateway, Metrics metrics, Loops loops) {
        this.wanted = address;
        this.gateway = gateway;
        GatewayControl control = gateway.control();
        Map<String, AdminHandler> pages = new HashMap<>(Map.of(
                "GET /health", AdminHandler.of(this::health),
                "GET /metrics", AdminHandler.of(metrics::response),
                "GET /status",
                        AdminHandler.of(() -> new AdminResponse(
                                OK, JSON, Bytes.utf8(control.status().toPrettyString() + "\n"))),
                "POST /drain", AdminHandler.of(this::drain),
                "POST /services/*", question -> control.change(question.path(), question.query())));
        pages.putAll(CacheOperations.of(gateway).pages(UnaryOperator.identity()));
        try {
            server = HttpServer.start(loops.shared(), "admin", address, Optional.empty(), pages);
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException("admin: " + e.getMessage() + "; choose another port", e);
        }
    }

    private AdminResponse health() {
        return gateway.isDraining()
                ? AdminResponse.text(AdminResponse.UNAVAILABLE, "draining")
                : AdminResponse.text(OK, "ok");
    }

    private AdminResponse drain() {
        gateway.drain();
        return AdminResponse.text(OK, "accepts no new connections");
    }

    /** The configured address. */
    Address wanted() {
        return wanted;
    }

    InetSocketAddress address() {
        Address bound = server.address();
        return new InetSocketAddress(bound.host(), bound.port());
    }

    @Override
    public void close() {
        server.close();
    }
}
