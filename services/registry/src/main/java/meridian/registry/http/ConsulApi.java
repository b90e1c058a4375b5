package meridian.registry.http;

import com.fasterxml.jackson.databind.node.NullNode;
import io.micrometer.core.instrument.Counter;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.base.Limit;
import meridian.component.AccessControl;
import meridian.registry.catalog.RegistryException;
import meridian.registry.check.CheckConfig;
import meridian.registry.check.CheckRunner;
import meridian.registry.lookup.Registry;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.HttpServer;
import meridian.server.PortConfig;

/** Consul's HTTP API: authenticates a request on its event loop, and passes it to its route. */
public final class ConsulApi implements HttpServer.Handler, AutoCloseable {
    /** Consul's limit for a value and for a transaction. */
    public static final int BODY_BYTES_MAX = 512 << 10;

    /** This header marks a response that is empty because the client has no token. */
    public static final String FILTERED = "X-Consul-Results-Filtered-By-ACLs";

    private static final int PARAMETERS_MAX = 32;

    /** A token that this node does not know is checked again after a read barrier, which may take seconds. */
    private static final int UNKNOWN_TOKENS_MAX = 32;

    /** Health probes of Consul's clients request it without a token. */
    private static final String LEADER_PATH = "/v1/status/leader";

    private final Registry registry;
    private final Caller withoutLogin;
    private final Routes routes = new Routes();
    private final Bulkhead writes;
    private final Bulkhead lookups;
    private final Bulkhead filters;
    private final BlockingQueries blocking;
    private final Reads reads;
    private final Semaphore unknownTokens = new Semaphore(UNKNOWN_TOKENS_MAX);
    private final Counter requests;
    private AccessControl.Version accessVersion;

    public ConsulApi(
            Registry registry,
            PortConfig port,
            HttpConfig config,
            CheckConfig checks,
            CheckRunner runner,
            Counter requests) {
        this.registry = registry;
        this.requests = requests;
        this.withoutLogin = port.listen().isLoopback() || port.isOpen() ? Caller.ANONYMOUS : Caller.UNAUTHENTICATED;
        int share = Math.max(4 * BODY_BYTES_MAX, config.bufferBytes() / 4);
        this.writes = new Bulkhead("writes", 1, share);
        this.lookups = new Bulkhead("lookups", 2, share);
        this.filters = new Bulkhead("filters", 1, share);
        this.blocking = new BlockingQueries(
                registry.replica(), new Limit("registry.blocking-queries-max", config.blockingQueriesMax()));
        this.reads = new Reads(registry, blocking, share);
        this.accessVersion = registry.node().access().version();
        new AgentEndpoints(registry.topology(), checks, runner).addTo(routes);
        new ClusterEndpoints(registry, port.listen().port()).addTo(routes);
        QueryEndpoints.addTo(routes);
        EventEndpoints.addTo(routes);
        TxnEndpoint.addTo(routes);
        CatalogEndpoints.addTo(routes);
        KvEndpoints.addTo(routes);
        SessionEndpoints.addTo(routes);
    }

    @Override
    public CompletableFuture<AdminResponse> handle(AdminRequest request, Runnable authenticated) {
        requests.increment();
        if (request.path().equals("/")) {
            return CompletableFuture.completedFuture(Responses.text(AdminResponse.OK, "Consul Agent"));
        }
        CompletableFuture<AdminResponse> response = new CompletableFuture<>();
        try {
            Map<String, List<String>> parameters = parameters(request);
            Routes.Match match = routes.match(request.method(), request.path());
            String name = Body.printable("The name in the path", match.name(), KvEndpoints.KEY_BYTES_MAX);
            Bulkhead bulkhead = bulkheadFor(request.method(), parameters);
            identify(request, parameters)
                    .thenApply(caller -> new Call(
                            registry, caller, request.path(), name, parameters, request.body(), bulkhead.executor()))
                    .thenCompose(call -> audited(request, call.caller(), () -> {
                        if (call.path().equals(LEADER_PATH) && match.route() instanceof Routes.Action action) {
                            return action.response().apply(call);
                        }
                        if (match.route() instanceof Routes.Query
                                && isCatalog(call.path())
                                && token(request, parameters).isEmpty()
                                && !call.permissions().hasAny()) {
                            return emptyCatalog(call);
                        }
                        call.permissions().requireAny();
                        authenticated.run();
                        return bulkhead.admit(request, () -> serve(call, match.route(), response));
                    }))
                    .exceptionally(Responses::error)
                    .thenAccept(response::complete);
        } catch (RegistryException e) {
            response.complete(Responses.error(e));
        }
        return response;
    }

    private static boolean isCatalog(String path) {
        return path.startsWith("/v1/catalog/") || path.startsWith("/v1/health/");
    }

    /**
     * Returns what Consul shows a client without a token; health probes depend on that. Such a client gets no blocking query, only a pause
     * that keeps it from spinning.
     */
    private static CompletableFuture<AdminResponse> emptyCatalog(Call call) {
        Object empty = call.path().equals("/v1/catalog/services")
                ? Map.of()
                : call.path().matches("/v1/catalog/node(-services)?/.*") ? NullNode.getInstance() : List.of();
        AdminResponse response = Reads.withHeaders(
                        Responses.json(empty), 1, false, call.registry().topology())
                .with(FILTERED, "true");
        return call.parameter("index").equals("1")
                ? new CompletableFuture<AdminResponse>().completeOnTimeout(response, 1, TimeUnit.SECONDS)
                : CompletableFuture.completedFuture(response);
    }

    private Bulkhead bulkheadFor(String method, Map<String, List<String>> parameters) {
        if (!method.equals("GET")) {
            return writes;
        }
        return parameters.containsKey("filter") ? filters : lookups;
    }

    private static Map<String, List<String>> parameters(AdminRequest request) {
        try {
            Map<String, List<String>> all = new QueryStringDecoder(
                            request.query(), StandardCharsets.UTF_8, false, PARAMETERS_MAX + 1, true)
                    .parameters();
            if (all.values().stream().mapToInt(List::size).sum() > PARAMETERS_MAX) {
                throw RegistryException.invalid("A request can have at most " + PARAMETERS_MAX + " parameters.");
            }
            if (Stream.of("ns", "partition", "peer")
                    .flatMap(name -> all.getOrDefault(name, List.of()).stream())
                    .anyMatch(value -> !value.isEmpty() && !value.equals("default"))) {
                throw RegistryException.unsupported("namespaces, partitions and peers");
            }
            return all;
        } catch (IllegalArgumentException _) {
            throw RegistryException.invalid("Malformed query string.");
        }
    }

    private static Optional<String> token(AdminRequest request, Map<String, List<String>> parameters) {
        return Stream.of(
                        request.header("x-consul-token").stream(),
                        request.header("authorization").map(AdminRequest::token).stream(),
                        parameters.getOrDefault("token", List.of()).stream())
                .flatMap(each -> each)
                .filter(each -> !each.isEmpty())
                .findFirst();
    }

    private CompletableFuture<Caller> identify(AdminRequest request, Map<String, List<String>> parameters) {
        Optional<String> token = token(request, parameters);
        if (!registry.node().access().state().enabled()) {
            return CompletableFuture.completedFuture(
                    token.filter(registry.node().access()::isOwnerSecret)
                            .map(_ -> Caller.OWNER)
                            .or(() -> request.certified().map(Caller.Certified::new))
                            .orElse(withoutLogin));
        }
        CompletableFuture<Caller> caller =
                registry.node().access().callers().authenticate(token, request.certified(), withoutLogin);
        if (caller.isDone()) {
            return caller;
        }
        if (!unknownTokens.tryAcquire()) {
            throw RegistryException.overloaded("Too many requests with unknown tokens are waiting.");
        }
        return caller.whenComplete((_, _) -> unknownTokens.release());
    }

    private CompletableFuture<AdminResponse> serve(Call call, Routes.Route route, CompletableFuture<?> ended) {
        CompletableFuture<?> ready = registry.ready().get();
        return switch (route) {
            case Routes.Query query -> ready.thenCompose(_ -> reads.serve(call, query, ended));
            case Routes.Hashed read -> ready.thenCompose(_ -> reads.serve(call, read, ended));
            case Routes.Action action ->
                ready.thenComposeAsync(_ -> action.response().apply(call), call.executor());
        };
    }

    private CompletableFuture<AdminResponse> audited(
            AdminRequest request, Caller caller, Supplier<CompletableFuture<AdminResponse>> work) {
        return CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .exceptionally(Responses::error)
                .thenApply(response -> {
                    if (response.status() == AdminResponse.FORBIDDEN) {
                        registry.node()
                                .audit()
                                .record(refusal(request, caller, response.body().toUtf8()));
                    }
                    return response;
                });
    }

    private static AuditEntry refusal(AdminRequest request, Caller caller, String reason) {
        return new AuditEntry(
                Caller.nameOf(caller),
                request.from(),
                "Registry/" + request.method(),
                request.path(),
                AuditEntry.Outcome.REFUSED,
                reason);
    }

    /** Must be called periodically, by one thread at a time. */
    public void endRevokedQueries() {
        AccessControl.Version current = registry.node().access().version();
        if (!current.equals(accessVersion)) {
            accessVersion = current;
            blocking.endRevoked();
        }
    }

    /** Starts its threads too, so it is only called once the registry is in use. */
    public void watchThreads() {
        Stream.of(writes, lookups, filters)
                .forEach(each -> each.watchWith(registry.node().watchdog()));
    }

    public int blockingQueries() {
        return blocking.count();
    }

    @Override
    public void close() {
        Stream.of(writes, lookups, filters).forEach(each -> each.executor().shutdownNow());
    }
}
