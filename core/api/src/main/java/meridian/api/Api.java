package meridian.api;

import static meridian.server.Refusal.Code.NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.access.AccessProblem;
import meridian.access.Caller;
import meridian.base.Invariant;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.command.ApiCall;
import meridian.command.ApiError;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.config.InvalidConfigException;
import meridian.store.NotPermitted;

/**
 * The administration API of one node: JSON over HTTP, below {@code /api/v1/} on the client port and on the admin port. Components add
 * their resources and their other {@link Endpoints} when they start.
 *
 * <p>Each request needs a login unless it {@link ApiCall#isPublic is public}, runs on its own thread, and is charged to its caller (see {@link CallQuotas}). Its body is parsed only
 * after a first check of the caller's permissions.
 */
public final class Api {
    public static final ApiCall<ApiCall.None, String> CURRENT_USER = ApiCall.of(
            "GET session/user", "Returns the name of your user; empty while access control is off.", String.class);

    static final int NAME_LENGTH_MAX = 512;

    private final ApiContext node;
    private final CallQuotas quotas;

    private volatile Function<ResourceId, Optional<String>> applications = _ -> Optional.empty();
    private final List<DataFlow.Source> flows = new CopyOnWriteArrayList<>();
    private volatile boolean isStarting;
    private volatile PortCheck ports = (_, _) -> Optional.empty();
    private volatile Optional<ResourceHandler<?, ?>> releases = Optional.empty();
    private final Map<String, Route> routes = new ConcurrentSkipListMap<>();
    private final Map<String, ResourceHandler<?, ?>> resources = new ConcurrentSkipListMap<>();
    private final Map<String, ApiCall<?, ?>> calls = new ConcurrentSkipListMap<>();

    /** Returns the body of the response. */
    interface Handler {
        /** @param name from the path; empty if the route has none */
        Object handle(Request request, String name, AdminRequest http) throws InterruptedException, ExecutionException;
    }

    private record Route(String route, Pattern pattern, List<String> parameters, Handler handler) {
        /** An ignored parameter, such as {@code dry-run} on a deletion, could make a request do what its sender has tried to prevent. */
        Object handle(Request request, String name, AdminRequest http) throws InterruptedException, ExecutionException {
            for (String given : http.parameterNames()) {
                if (!parameters.contains(given)) {
                    throw RequestBody.invalid(given, "this endpoint has no such parameter");
                }
            }
            return handler.handle(request, name, http);
        }
    }

    /** @param bytesMax the memory for the requests of all users; root has as much again */
    public Api(ApiContext node, long bytesMax) {
        this.node = node;

        this.quotas = new CallQuotas(bytesMax);

        forAllUsers().local(CURRENT_USER, (request, _) -> request.owner());
        forAllUsers()
                .local(
                        ApiCall.of("GET openapi.json", "Returns the OpenAPI document of this node.", JsonNode.class),
                        (_, _) -> new OpenApi(resources.values().stream().map(ResourceHandler::kind), calls.values())
                                .document());
    }

    /** Returns the registry for endpoints that only root may call. */
    public Endpoints forRoot() {
        return new Endpoints(this, node, Denials::ofRoot, true);
    }

    /** Returns the registry for endpoints that any user may call. Their handlers return only what the user may see. */
    public Endpoints forAllUsers() {
        return new Endpoints(this, node, _ -> Optional.empty(), true);
    }

    /** Returns the registry for endpoints whose handlers check permissions of this kind. Users without any can send no more than a name. */
    public Endpoints forUsersOf(String kind) {
        String denial = "Permission denied: a role must grant a permission with `--on " + kind + "`.";
        return new Endpoints(this, node, user -> Optional.of(denial).filter(_ -> !user.hasAny(kind)), false);
    }

    /** Returns such a registry for a component that works on the resources of the others. */
    public Endpoints forUsersWithGrants() {
        String denial = "Permission denied: your roles grant nothing.";
        return new Endpoints(this, node, user -> Optional.of(denial).filter(_ -> !user.hasAnyPermission()), false);
    }

    /** Serves the five endpoints of a kind of resource, and its section of application files. */
    public <S, T> void serve(Resource<S, T> resource) {
        ResourceHandler<S, T> handler = handlerOf(resource);
        String all = resource.kind().plural();
        resources.put(all, handler);
        add("GET " + all, List.of("limit", "after"), (request, _, http) -> handler.list(request, http));
        add("GET " + all + "/" + ApiCall.NAME, List.of(), (request, name, _) -> handler.get(request, name));
        add("PUT " + all + "/" + ApiCall.NAME, List.of("dry-run"), handler::put);
        add("DELETE " + all + "/" + ApiCall.NAME, List.of(), handler::delete);
    }

    /** Adds the part of application files that has no endpoints of its own. */
    public void serveReleases(Releases<?> resource) {
        releases = Optional.of(handlerOf(resource));
    }

    /** Returns a handler that has no endpoints. */
    public <S, T> ResourceHandler<S, T> handlerOf(Resource<S, T> resource) {
        return new ResourceHandler<>(resource, node, this);
    }

    /** Returns nothing if the kind's component does not run on this node. */
    public Optional<ResourceHandler<?, ?>> find(ResourceKind<?, ?> kind) {
        return kind.content() == ResourceKind.Content.RELEASE
                ? releases
                : Optional.ofNullable(resources.get(kind.plural()));
    }

    /** Returns nothing if the component for releases does not run on this node. */
    public Optional<Releases<?>> releases() {
        return releases.flatMap(handler -> handler.resource().releases());
    }

    /** Returns why the nodes cannot listen on a port of a resource, given those that it has already. */
    public interface PortCheck {
        Optional<String> problem(ResourceKind.Port wanted, List<ResourceKind.Port> open);
    }

    public void checkPortsWith(PortCheck check) {
        ports = check;
    }

    Optional<String> portProblem(ResourceKind.Port wanted, List<ResourceKind.Port> open) {
        return ports.problem(wanted, open);
    }

    /** Sets the function that returns the name of the application that has a resource. */
    public void findApplicationsWith(Function<ResourceId, Optional<String>> byResource) {
        applications = byResource;
    }

    /** Returns the name of the application that has the resource. */
    public Optional<String> applicationWith(ResourceId resource) {
        return applications.apply(resource);
    }

    Residency residencyOfApplicationWith(ResourceId resource) {
        return applications
                .apply(resource)
                .map(name -> node.residencies().of(ResourceType.APPLICATION.id(name)))
                .orElse(Residency.ANYWHERE);
    }

    /** Adds flows that a change of a residency must not make illegal. */
    public void addFlows(DataFlow.Source source) {
        flows.add(source);
    }

    /** Returns the existing flows whose source or destination would get another residency with this table. */
    public Stream<DataFlow> flowsAffectedBy(ResidencyTable next) {
        Predicate<ResourceId> changes =
                id -> !next.of(id).equals(node.residencies().of(id));
        return next.entries().keySet().stream().noneMatch(changes)
                ? Stream.empty()
                : flows.stream()
                        .flatMap(source -> source.all(next))
                        .filter(flow -> changes.test(flow.from()) || changes.test(flow.to()));
    }

    /** Returns a request whose caller another node has authenticated. */
    public Request forwarded(Caller caller, String from, String action) {
        return new Request(node, caller, from, action, "");
    }

    public ClusterLocks locks() {
        return node.locks();
    }

    void add(ApiCall<?, ?> call, Handler handler) {
        ApiCall<?, ?> previous = calls.put(call.route(), call);
        Invariant.check(previous == null || previous.equals(call), "two endpoints have the route %s", call.route());
        add(
                call.route(),
                call.method().equals("GET")
                        ? call.fields().stream().map(RecordComponent::getName).toList()
                        : List.of(),
                handler);
    }

    private void add(String route, List<String> parameters, Handler handler) {
        String pattern = Pattern.quote(route).replace(ApiCall.NAME, "\\E(.{1," + NAME_LENGTH_MAX + "})\\Q");
        routes.put(route, new Route(route, Pattern.compile(pattern, Pattern.DOTALL), parameters, handler));
    }

    /** Returns a route's name in the audit log, such as {@code Databases/restart} or {@code Topics/delete}. */
    static String actionOf(String route) {
        String method = route.substring(0, route.indexOf(' '));
        String path = route.substring(method.length() + 1);
        String verb = switch (method) {
            case "GET" -> path.endsWith(ApiCall.NAME) ? "/show" : path.contains("/") ? "" : "/list";
            case "PUT" -> "/set";
            case "DELETE" -> "/delete";
            default -> path.endsWith(ApiCall.NAME) || !path.contains("/") ? "/create" : "";
        };
        return Character.toUpperCase(path.charAt(0)) + path.substring(1).replace("/" + ApiCall.NAME, "") + verb;
    }

    /** Never fails, and does not block. */
    public CompletableFuture<AdminResponse> respond(AdminRequest http, Caller caller) {
        String called = http.method() + " " + http.path().substring(ApiCall.PREFIX.length());
        // A name may contain slashes, so a route with a fixed ending takes precedence.
        Optional<Route> found = routes.values().stream()
                .filter(route -> route.pattern.matcher(called).matches())
                .max(Comparator.comparingInt(
                        route -> route.route.replace(ApiCall.NAME, "").length()));
        String name = found.map(route -> route.pattern.matcher(called))
                .filter(matcher -> matcher.matches() && matcher.groupCount() == 1)
                .map(matcher -> matcher.group(1))
                .orElse("");
        String action = found.map(route -> actionOf(route.route)).orElse("Api/unknown");
        Request request = new Request(node, caller, http.from(), action, name);
        Optional<AccessProblem> login = request.user().login();
        boolean isPublic = found.filter(route -> ApiCall.isPublic(route.route)).isPresent();
        if (login.isPresent() && !isPublic) {
            return CompletableFuture.completedFuture(
                    errorOf(refuseLogin(request, login.get())).response());
        }
        Callable<AdminResponse> call = () -> {
            Object result = found.orElseThrow(this::noRoute).handle(request, name, http);
            // A change has happened by now, so its response is not refused.
            return ResponseBody.of(result, http.method().equals("GET"));
        };
        if (isPublic) {
            return quotas.runForAddress(http.from(), http.body().length(), call)
                    .exceptionally(failure -> errorOf(failure).response());
        }
        return (request.user().isUnlimited()
                        ? quotas.runForRoot(action, http.body().length(), call)
                        : quotas.runForUser(Caller.nameOf(caller), http.body().length(), call))
                .exceptionally(failure -> errorOf(failure).response());
    }

    private static Refusal refuseLogin(Request request, AccessProblem problem) {
        return problem == AccessProblem.NOT_ENABLED
                ? request.refuse(
                        Refusal.Code.PERMISSION_DENIED,
                        "Access control is off, so clients on other machines need a client certificate.")
                : request.refuse(
                        Refusal.Code.UNAUTHENTICATED, "Log in: send a valid token in the header Authorization.");
    }

    /** While the node starts, an unknown endpoint may be one that a component has yet to add, so clients should try again. */
    public void setStarting(boolean starting) {
        isStarting = starting;
    }

    private Refusal noRoute() {
        if (isStarting) {
            return new Refusal(Refusal.Code.UNAVAILABLE, "The node is starting.");
        }
        return new Refusal(
                NOT_FOUND,
                "This node has no such endpoint: see /api/v1/openapi.json for the methods and paths. If it runs without the component for this, try another node.");
    }

    /** Converts the exception of a handler. */
    public static ApiError errorOf(Throwable failure) {
        String message = Tasks.messageOf(failure);
        return switch (Tasks.unwrap(failure)) {
            case Refusal refusal -> ApiError.of(refusal);
            case NotPermitted denied -> ApiError.of(StoreReplies.refusal(denied.error()));
            case InvalidConfigException invalid -> new ApiError(Refusal.Code.INVALID, message, invalid.problems());

            default ->
                new ApiError(Tasks.isBug(failure) ? Refusal.Code.INTERNAL : Refusal.Code.UNKNOWN_OUTCOME, message);
        };
    }
}
