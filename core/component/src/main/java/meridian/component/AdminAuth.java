package meridian.component;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.server.AdminResponse;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.store.NotPermitted;
import meridian.store.Store;

/**
 * Finds out for pages of the operators' port who asks, and tells in JSON why somebody does not get what they want. While access
 * control is off, everybody who reaches the port may ask; once it is on, only who has logged in.
 */
public final class AdminAuth {
    /** Other sites cannot make a browser send it, so whoever does is a page of ours or a program. */
    private static final String SENT_BY_CONSOLE = "x-meridian-console";

    private final Callers callers;
    private final Store store;
    private final AuditTrail audit;
    private final boolean isOpen;

    public AdminAuth(NodeContext node) {
        this.isOpen = node.use(NodeReport.class).isOpen();
        this.callers = node.callers();
        this.store = node.store();
        this.audit = node.audit();
    }

    /** What is answered to somebody in particular. */
    @FunctionalInterface
    public interface Page {
        /** @throws HttpException with what is told instead */
        AdminResponse answer(AdminRequest question, Caller caller);
    }

    /** A page for all users. What they may see of it is the page's matter: see {@link Store#as}. */
    public AdminHandler forUsers(Page page) {
        return question -> answer(question, () -> {
            Caller caller = identify(question);
            requireLogin(caller);
            return page.answer(question, caller);
        });
    }

    /** As above, for one that is the same for all of them. */
    public AdminHandler forUsers(AdminHandler page) {
        return forUsers((question, _) -> page.answer(question));
    }

    /** A page for those who may do everything. */
    public AdminHandler forRoot(AdminHandler page) {
        return forUsers((question, caller) -> {
            requireRoot(caller);
            return page.answer(question);
        });
    }

    /** A page for everybody, that finds out by itself who asks. */
    public AdminHandler forAll(AdminHandler page) {
        return question -> answer(question, () -> page.answer(question));
    }

    public Caller identify(AdminRequest question) {
        // While access control is off tokens say nothing, and one of an earlier cluster must not keep anybody out.
        Optional<String> token = asksWho() ? question.token() : Optional.empty();
        return HttpException.unless(callers.identify(token, question.certified(), unknown(question)))
                .value();
    }

    /**
     * Who asks without proving who they are. The port may be open to other machines so that somebody can read metrics there; that
     * lets nobody at the data who could not get at them on the port for clients.
     */
    private Caller unknown(AdminRequest question) {
        boolean isHere = !question.from().isEmpty() && new Address(question.from(), 0).isLoopback();
        return isHere || isOpen ? Caller.ANONYMOUS : Caller.UNAUTHENTICATED;
    }

    /** Also answers while the group has no leader, which is when people want to look. */
    public void requireLogin(Caller caller) {
        if (caller instanceof Caller.Unauthenticated && !asksWho()) {
            throw new HttpException(
                    AdminResponse.FORBIDDEN,
                    "Other machines see the console once access control is on, or with a certificate. Until then open it on"
                            + " the node's own machine.");
        }
        store.as(caller).status();
    }

    public void requireRoot(Caller caller) {
        if (asksWho()) {
            HttpException.unless(store.as(caller).accounts().status());
        }
    }

    /** Is access control on, as far as this node knows? */
    public boolean asksWho() {
        try {
            store.as(Caller.ANONYMOUS).status();
            return false;
        } catch (NotPermitted _) {
            return true;
        }
    }

    private AdminResponse answer(AdminRequest question, Supplier<AdminResponse> page) {
        try {
            if (!question.method().equals("GET")) {
                requireOwnPage(question);
            }
            return page.get().with("cache-control", "no-store");
        } catch (HttpException e) {
            return refused(question, e);
        } catch (NotPermitted e) {
            return refused(question, HttpException.of(e.error()));
        } catch (IllegalArgumentException e) {
            return refused(question, new HttpException(AdminResponse.BAD_REQUEST, String.valueOf(e.getMessage())));
        }
    }

    private static void requireOwnPage(AdminRequest question) {
        boolean isJson = question.header("content-type")
                .filter(type -> type.startsWith("application/json"))
                .isPresent();
        if (!isJson || question.header(SENT_BY_CONSOLE).isEmpty()) {
            throw new HttpException(
                    AdminResponse.FORBIDDEN,
                    "Changes need the headers 'X-Meridian-Console: 1' and 'Content-Type: application/json'.");
        }
    }

    private AdminResponse refused(AdminRequest question, HttpException problem) {
        if (problem.status() == AdminResponse.UNAUTHORIZED || problem.status() == AdminResponse.FORBIDDEN) {
            audit.record(new AuditEntry(
                    nameOf(question),
                    question.from(),
                    "Console/" + question.method() + " " + question.path(),
                    question.query(),
                    AuditEntry.Outcome.REFUSED,
                    String.valueOf(problem.getMessage())));
        }
        return problem.answer().with("cache-control", "no-store");
    }

    private String nameOf(AdminRequest question) {
        try {
            return Caller.nameOf(identify(question));
        } catch (HttpException _) {
            return "";
        }
    }
}
