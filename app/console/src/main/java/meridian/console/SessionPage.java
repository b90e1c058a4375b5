package meridian.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.base.Randomness;
import meridian.component.AccessControl;
import meridian.component.AdminAuth;
import meridian.component.ComponentServices;
import meridian.component.ConsolePage;
import meridian.component.ConsoleSession;
import meridian.component.NodeContext;
import meridian.component.SingleSignOn;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.spaces.Spaces;
import meridian.store.Accounts;
import meridian.store.Reply;
import meridian.store.Store;

/** Login and logout. The browser keeps the store's auth token, valid on every node, as a {@link ConsoleSession}. */
final class SessionPage {
    /** Topic of the node-to-node logout request. */
    static final String LOGOUT = "logout";

    private static final String ROOT = "root";
    private static final Duration LOGOUT_TIMEOUT = Duration.ofSeconds(2);

    private final AdminAuth guard;
    private final List<ConsolePage> declared;
    private final Store store;
    private final AuditTrail audit;
    private final AccessControl access;
    private final ComponentServices services;
    private final Randomness randomness;

    SessionPage(NodeContext node, AdminAuth guard, List<ConsolePage> declared) {
        this.declared = declared;
        this.guard = guard;
        this.store = node.store();
        this.audit = node.audit();
        this.access = node.access();
        this.services = node.services();
        this.randomness = node.environment().randomness();
    }

    AdminResponse show(AdminRequest question) {
        Caller caller = guard.identify(question);
        if (guard.requiresLogin() && Caller.nameOf(caller).isEmpty()) {
            // Every visit starts unauthenticated, so this is not audited as a denial.
            return AdminResponse.json(AdminResponse.UNAUTHORIZED, Json.object().put("error", "Log in first."));
        }
        guard.requireLogin(caller);
        return AdminResponse.json(AdminResponse.OK, describe(caller, guard.requiresLogin()));
    }

    AdminResponse logIn(AdminRequest question) {
        JsonNode login = question.json();
        String user = login.path("user").asText();
        if (!guard.requiresLogin()) {
            return show(question);
        }
        try {
            String token = StoreReplies.await(
                            store.accounts().login(user, login.path("password").asText(), question.from()))
                    .value();
            audit.record(entry(user, question, AuditEntry.Outcome.ALLOWED, ""));
            Caller caller = StoreReplies.await(store.accounts().identify(token)).value();
            ConsoleSession session = ConsoleSession.of(token, question, randomness);
            ObjectNode body = describe(caller, true).put(ConsoleSession.KEY_FIELD, session.key());
            return AdminResponse.json(AdminResponse.OK, body).with("set-cookie", session.setCookie());
        } catch (Refusal e) {
            audit.record(entry(user, question, AuditEntry.Outcome.REFUSED, String.valueOf(e.getMessage())));
            // Not reported as an expired login, which the guard would audit a second time.
            return AdminResponse.json(e.code().status(), Json.object().put("error", e.getMessage()));
        }
    }

    private static AuditEntry entry(String user, AdminRequest question, AuditEntry.Outcome outcome, String reason) {
        return new AuditEntry(user, question.from(), AuditEntry.LOGIN, "", outcome, reason);
    }

    /** Revokes the token on this node. */
    JsonNode revoke(JsonNode request) {
        return Json.object().put("revoked", access.logOut(request.path("token").asText()));
    }

    /** Tokens are not in the replicated state, so the logout is sent to every node. */
    AdminResponse logOut(AdminRequest question, NodeQueries nodes) {
        String token = AdminAuth.tokenOf(question).orElse("");
        services.find(SingleSignOn.class).ifPresent(service -> service.logOut(token, question.from()));
        if (access.logOut(token)) {
            try {
                nodes.request(LOGOUT, Json.object().put("token", token), LOGOUT_TIMEOUT);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
        return AdminResponse.json(AdminResponse.OK, Json.object())
                .with("set-cookie", ConsoleSession.deletion(question));
    }

    private ObjectNode describe(Caller caller, boolean requiresLogin) {
        String user = Caller.nameOf(caller);
        Set<String> kinds = new HashSet<>();
        boolean root = !requiresLogin || collect(user, kinds);
        Set<String> may = new TreeSet<>(root ? Set.of("access", "audit", "config") : Set.of());
        if (root || kinds.stream().anyMatch(Spaces::isKindOfKeys)) {
            may.add("keys");
        }
        declared.stream()
                .filter(page ->
                        root || page.visibleWith().isEmpty() || !Collections.disjoint(page.visibleWith(), kinds))
                .forEach(page -> may.add(page.name()));
        ObjectNode json = Json.object()
                .put("user", requiresLogin ? user : "")
                .put("accessControl", requiresLogin)
                .put("root", root);
        ArrayNode pages = Json.array();
        may.forEach(pages::add);
        json.set("may", pages);
        return json;
    }

    /** Adds the kinds of the user's permissions. Returns whether the user has the root role. */
    private boolean collect(String user, Set<String> kinds) {
        Accounts accounts = store.accounts();
        Reply.Done<List<String>> roles = StoreReplies.await(accounts.rolesOf(user));
        for (String role : roles.value()) {
            if (role.equals(ROOT)) {
                return true;
            }
            StoreReplies.await(accounts.permissionsOf(role)).value().forEach(each -> kinds.add(each.kind()));
        }
        return false;
    }
}
