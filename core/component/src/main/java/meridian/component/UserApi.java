package meridian.component;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.AccessProblem;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.Kind;

/**
 * Serves a component's {@link ApiCall}s to authenticated users, for commands and for the console. A request is parsed only for a user who
 * has some permission for the component, unless it is no more than a name. Handlers then check the permission for the resource.
 */
public final class UserApi {
    /** Stands for all kinds, for a component that works on the resources of the others. */
    public static final String ANY_KIND = "";

    private static final int NAME_LENGTH_MAX = 256;
    private static final String ROOT_REQUIRED = "Permission denied: this requires the root role.";

    private final NodeContext node;
    private final List<String> kinds;
    private final Map<String, AdminHandler> pages = new HashMap<>();

    /** Answers a call, and may block. The user receives the message of a {@link Refusal}. */
    public interface Handler<Q, R> {
        R handle(Request request, Q body) throws InterruptedException;
    }

    /** @param kinds the kinds of permissions that the component checks; none if its calls are for root */
    public UserApi(NodeContext node, String... kinds) {
        this.node = node;
        this.kinds = List.of(kinds);
    }

    /** As {@link #read}, and a success is audited too. */
    public <Q, R> void audited(ApiCall<Q, R> call, Handler<Q, R> handler) {
        read(call, (request, body) -> {
            R response = handler.handle(request, body);
            request.audit(request.target, AuditEntry.Outcome.ALLOWED, "");
            return response;
        });
    }

    /** The handler sees all acknowledged changes of the system state. */
    public <Q, R> void read(ApiCall<Q, R> call, Handler<Q, R> handler) {
        serve(call, handler, () -> HttpException.unless(node.group().catchUp()));
    }

    /** For a handler that needs no leader. */
    public <Q, R> void local(ApiCall<Q, R> call, Handler<Q, R> handler) {
        serve(call, handler, () -> {});
    }

    private <Q, R> void serve(ApiCall<Q, R> call, Handler<Q, R> handler, Runnable first) {
        String action = Character.toUpperCase(call.component().charAt(0))
                + call.component().substring(1) + "/" + call.name();
        boolean takesName = call.request() == String.class || call.request() == Boolean.class;
        node.operations().handleForUsers(call.operation(), (client, json) -> {
            first.run();
            Request request = new Request(client, action);
            if (!takesName || json.length() > NAME_LENGTH_MAX) {
                request.require("", denialOfComponent(request.user()));
            }
            return Json.tree(handler.handle(request, Operations.parse(json, call.request())));
        });
        pages.put(
                "POST /" + call.name(),
                new AdminAuth(node)
                        .forUsers((request, caller) -> node.operations()
                                .run(
                                        new Operations.Client(caller, request.from()),
                                        call.operation(),
                                        request.body().toUtf8())
                                .handle((json, error) -> error == null
                                        ? AdminResponse.json(AdminResponse.OK, json)
                                        : new HttpException(
                                                        AdminResponse.BAD_REQUEST, String.valueOf(error.getMessage()))
                                                .response())
                                .join()));
    }

    private Optional<String> denialOfComponent(Authorizer user) {
        if (kinds.contains(ANY_KIND)) {
            return Optional.of("Permission denied: your roles grant nothing.").filter(_ -> !user.hasAnyPermission());
        }
        if (user.isUnlimited() || kinds.stream().anyMatch(user::hasAny)) {
            return Optional.empty();
        }
        return Optional.of(
                kinds.isEmpty()
                        ? ROOT_REQUIRED
                        : "Permission denied: a role must grant a permission with `--on " + kinds.getFirst() + "`.");
    }

    /** The same calls for {@link RunningComponent#pages}. */
    public Map<String, AdminHandler> pages() {
        return Map.copyOf(pages);
    }

    /** Names the missing grants, in the words of {@code meridian role grant}. */
    public static Optional<String> denial(Authorizer user, List<Permission> needed) {
        // A role has one grant per name, so the advice must not be to grant read and then write.
        Map<List<?>, Permission> merged = new LinkedHashMap<>();
        needed.forEach(each -> merged.merge(List.of(each.kind(), each.range()), each, UserApi::covering));
        List<String> missing = merged.values().stream()
                .filter(each -> (each.action() == Action.READ_WRITE
                                ? Stream.of(Action.READ, Action.WRITE)
                                : Stream.of(each.action()))
                        .anyMatch(action ->
                                user.use(each.kind(), action, each.range()).isPresent()))
                .map(each -> "`" + Kind.written(each.action()).replace("-", "") + " "
                        + (each.isForAll() ? "''" : each.name().toUtf8())
                        + (each.isPrefix() || each.isForAll() ? " --prefix" : "")
                        + " --on " + each.kind() + "`")
                .distinct()
                .toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("Permission denied: a role must grant " + Formats.list(missing) + ".");
    }

    /**
     * The message for {@link Authorizer#owner}.
     *
     * @param subject a singular noun phrase, such as "the process driver"
     */
    public static Optional<String> ownerDenial(Authorizer user, String subject) {
        return user.owner()
                .map(problem -> "Permission denied: " + subject + " requires "
                        + (problem == AccessProblem.OWNER_REQUIRED ? AccessProblem.OWNERS_SECRET : "the root role."));
    }

    private static Permission covering(Permission one, Permission other) {
        Action both = one.action() == Action.ADMIN || other.action() == Action.ADMIN ? Action.ADMIN : Action.READ_WRITE;
        return one.action() == other.action() ? one : new Permission(one.kind(), both, one.name(), one.end());
    }

    /** The caller for what a user has left behind. Without access control it was permitted when it was created. */
    public static Caller callerOf(String owner) {
        return new Caller.Certified(owner.isEmpty() ? Access.ROOT : owner);
    }

    /** Authorizes one call, and audits its denials. */
    public final class Request {
        private final Operations.Client client;
        private final String action;
        private String target = "";

        private Request(Operations.Client client, String action) {
            this.client = client;
            this.action = action;
        }

        public Caller caller() {
            return client.caller();
        }

        public Authorizer user() {
            return node.access().authorizer(caller());
        }

        /** The user's name; empty while access control is off. */
        public String owner() {
            return user().isOpen() ? "" : Caller.nameOf(caller());
        }

        public boolean may(String kind, Action needed, String name) {
            return user().use(kind, needed, Bytes.utf8(name)).isEmpty();
        }

        public void require(String kind, Action needed, String name) {
            require(name, denial(user(), List.of(Permission.on(kind, needed, Bytes.utf8(name)))));
        }

        public void requireRoot(String name) {
            require(name, user().admin().map(_ -> ROOT_REQUIRED));
        }

        public void require(String name, Optional<String> denial) {
            target = name;
            if (denial.isPresent()) {
                audit(name, AuditEntry.Outcome.REFUSED, denial.get());
                throw new Refusal(denial.get());
            }
        }

        private void audit(String name, AuditEntry.Outcome outcome, String reason) {
            node.audit().record(new AuditEntry(Caller.nameOf(caller()), client.from(), action, name, outcome, reason));
        }
    }
}
