package meridian.edge;

import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.UNAUTHENTICATED;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.access.Access;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.ApiError;
import meridian.component.AccessControl;
import meridian.edge.socket.Loops;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.HttpServer;

/**
 * Admin listener: shows a gateway's status and lets operators drain endpoints. It has no TLS, so it listens on
 * loopback only. It requires a token if one is configured, or if it is in a node with access control.
 */
final class Admin implements AutoCloseable {
    private static final int OK = AdminResponse.OK;
    private static final String JSON = "application/json";

    private final Address wanted;
    private final Gateway gateway;
    private final Optional<AccessControl> access;
    private final HttpServer server;
    private volatile Optional<String> adminToken;

    /** @throws IllegalArgumentException if the port cannot be bound */
    Admin(Address address, Gateway gateway, Optional<String> adminToken, GatewayContext context, Loops loops) {
        this.adminToken = adminToken;
        this.access = context.node().map(node -> node.context().access());
        this.wanted = address;
        this.gateway = gateway;
        GatewayControl control = gateway.control();
        Map<String, AdminHandler> pages = new HashMap<>(Map.of(
                "GET /health", AdminHandler.of(this::health),
                "GET /metrics", AdminHandler.of(context.metrics()::response),
                "GET /status",
                        guarded(
                                _ -> true,
                                AdminHandler.of(() -> new AdminResponse(
                                        OK, JSON, Bytes.utf8(control.status().toPrettyString() + "\n")))),
                "POST /drain", forRoot(AdminHandler.of(this::drain)),
                "POST /services/*", forRoot(question -> control.change(question.path(), question.query()))));
        pages.putAll(CacheOperations.of(gateway).pages(this::forRoot));
        try {
            server = HttpServer.start(loops.shared(), "admin", address, Optional.empty(), pages);
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException("admin: " + e.getMessage() + "; choose another port", e);
        }
    }

    private AdminHandler forRoot(AdminHandler page) {
        return guarded(user -> user.roles().contains(Access.ROOT), page);
    }

    private AdminHandler guarded(Predicate<Access.User> allowed, AdminHandler page) {
        return request -> {
            Optional<AccessControl> cluster = access.filter(each -> each.state().enabled());
            Optional<String> own = adminToken;
            if ((cluster.isEmpty() && own.isEmpty())
                    || own.filter(token -> isSentWith(request, token)).isPresent()) {
                return page.respond(request);
            }
            return cluster.flatMap(users -> request.token().flatMap(users::userOf))
                    .map(user -> allowed.test(user)
                            ? page.respond(request)
                            : new ApiError(PERMISSION_DENIED, "This requires the root role.").response())
                    .orElseGet(() ->
                            new ApiError(UNAUTHENTICATED, "Send a token in the header Authorization.").response());
        };
    }

    private static boolean isSentWith(AdminRequest request, String token) {
        return MessageDigest.isEqual(
                Bytes.utf8(request.token().orElse("")).array(),
                Bytes.utf8(token).array());
    }

    void requireToken(Optional<String> token) {
        adminToken = token;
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
