package meridian.component;

import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.UNAUTHENTICATED;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.base.Address;
import meridian.command.ApiError;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Refusal;
import meridian.store.NotPermitted;
import meridian.store.Store;

/**
 * Authentication and authorization for admin port pages, with errors as JSON. While access control is off, any client
 * that reaches the port is allowed; once it is on, a login is required.
 */
public final class AdminAuth {
    /** CSRF protection: other sites cannot make a browser send this header. */
    private static final String SENT_BY_CONSOLE = "x-meridian-console";

    private final Callers callers;
    private final Store store;
    private final AuditTrail audit;
    private final boolean isOpen;

    public AdminAuth(NodeContext node) {
        this.isOpen = node.report().isOpen();
        this.callers = node.access().callers();
        this.store = node.store();
        this.audit = node.audit();
    }

    /** A handler that receives the authenticated caller. */
    @FunctionalInterface
    public interface Page {
        /** @throws Refusal with the error response */
        AdminResponse respond(AdminRequest question, Caller caller);
    }

    /** A page for all users. The page itself filters by permission: see {@link Store#as}. */
    public AdminHandler forUsers(Page page) {
        return question -> respond(question, () -> {
            Caller caller = identify(question);
            requireLogin(caller);
            return page.respond(question, caller);
        });
    }

    /** As above, for a page that is the same for all users. */
    public AdminHandler forUsers(AdminHandler page) {
        return forUsers((question, _) -> page.respond(question));
    }

    /** A page for users with the root role. */
    public AdminHandler forRoot(AdminHandler page) {
        return forUsers((question, caller) -> {
            requireRoot(caller);
            return page.respond(question);
        });
    }

    /** A public page that authenticates the caller itself. */
    public AdminHandler forAll(AdminHandler page) {
        return question -> respond(question, () -> page.respond(question));
    }

    /** Returns the token in the header {@code Authorization}, or else that of the console's session. */
    public static Optional<String> tokenOf(AdminRequest question) {
        return question.token().or(() -> ConsoleSession.tokenOf(question));
    }

    public Caller identify(AdminRequest question) {
        // Tokens are ignored while access control is off, so that one from an earlier cluster locks no client out.
        Optional<String> token = requiresLogin() ? tokenOf(question) : Optional.empty();
        return StoreReplies.await(callers.identify(token, question.certified(), unknown(question)))
                .value();
    }

    /**
     * The caller of an unauthenticated request. The port may be exposed for metrics scraping; that must not grant data
     * access that the client port would deny.
     */
    private Caller unknown(AdminRequest question) {
        boolean isHere = question.header(AdminRequest.VIA_GATEWAY).isEmpty()
                && !question.from().isEmpty()
                && new Address(question.from(), 0).isLoopback();
        return isHere || isOpen ? Caller.ANONYMOUS : Caller.UNAUTHENTICATED;
    }

    /** Also works without a leader, which is when operators need the console. */
    public void requireLogin(Caller caller) {
        if (caller instanceof Caller.Unauthenticated && !requiresLogin()) {
            throw new Refusal(
                    PERMISSION_DENIED,
                    "Remote access to the console requires access control or a client certificate. Until then, open it on the node's own machine.");
        }
        store.as(caller).status();
    }

    public void requireRoot(Caller caller) {
        if (requiresLogin()) {
            StoreReplies.await(store.as(caller).accounts().status());
        }
    }

    /** Whether access control is on in this node's state. */
    public boolean requiresLogin() {
        try {
            store.as(Caller.ANONYMOUS).status();
            return false;
        } catch (NotPermitted _) {
            return true;
        }
    }

    private AdminResponse respond(AdminRequest question, Supplier<AdminResponse> page) {
        try {
            if (!question.method().equals("GET")) {
                requireOwnPage(question);
            }
            return page.get().with("cache-control", "no-store");
        } catch (Refusal e) {
            return refused(question, e);
        } catch (NotPermitted e) {
            return refused(question, StoreReplies.refusal(e.error()));
        }
    }

    private static void requireOwnPage(AdminRequest question) {
        boolean isJson = question.header("content-type")
                .filter(type -> type.startsWith("application/json"))
                .isPresent();
        if (!isJson || question.header(SENT_BY_CONSOLE).isEmpty()) {
            throw new Refusal(
                    PERMISSION_DENIED,
                    "Changes need the headers 'X-Meridian-Console: 1' and 'Content-Type: application/json'.");
        }
    }

    private AdminResponse refused(AdminRequest question, Refusal problem) {
        if (problem.code() == UNAUTHENTICATED || problem.code() == PERMISSION_DENIED) {
            audit.record(new AuditEntry(
                    nameOf(question),
                    question.from(),
                    "Console/" + question.method() + " " + question.path(),
                    question.query(),
                    AuditEntry.Outcome.REFUSED,
                    problem.getMessage()));
        }
        return ApiError.of(problem).response().with("cache-control", "no-store");
    }

    private String nameOf(AdminRequest question) {
        try {
            return Caller.nameOf(identify(question));
        } catch (Refusal _) {
            return "";
        }
    }
}
