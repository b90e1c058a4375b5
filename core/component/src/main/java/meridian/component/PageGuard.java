package meridian.component;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.server.HttpAnswer;
import meridian.server.HttpPage;
import meridian.server.HttpQuestion;
import meridian.store.NotPermitted;
import meridian.store.Store;

/**
 * Finds out for pages of the operators' port who asks, and tells in JSON why somebody does not get what they want. While access
 * control is off, everybody who reaches the port may ask; once it is on, only who has logged in.
 */
public final class PageGuard {
    /** Other sites cannot make a browser send it, so whoever does is a page of ours or a program. */
    private static final String SENT_BY_CONSOLE = "x-meridian-console";

    private final Callers callers;
    private final Store store;
    private final AuditTrail audit;
    private final boolean isOpen;

    public PageGuard(NodeContext node) {
        this.isOpen = node.use(NodeReport.class).isOpen();
        this.callers = node.callers();
        this.store = node.store();
        this.audit = node.audit();
    }

    /** What is answered to somebody in particular. */
    @FunctionalInterface
    public interface Page {
        /** @throws PageProblem with what is told instead */
        HttpAnswer answer(HttpQuestion question, Caller caller);
    }

    /** A page for all users. What they may see of it is the page's matter: see {@link Store#as}. */
    public HttpPage forUsers(Page page) {
        return question -> answer(question, () -> {
            Caller caller = identify(question);
            requireLogin(caller);
            return page.answer(question, caller);
        });
    }

    /** As above, for one that is the same for all of them. */
    public HttpPage forUsers(HttpPage page) {
        return forUsers((question, _) -> page.answer(question));
    }

    /** A page for those who may do everything. */
    public HttpPage forRoot(HttpPage page) {
        return forUsers((question, caller) -> {
            requireRoot(caller);
            return page.answer(question);
        });
    }

    /** A page for everybody, that finds out by itself who asks. */
    public HttpPage forAll(HttpPage page) {
        return question -> answer(question, () -> page.answer(question));
    }

    public Caller identify(HttpQuestion question) {
        // While access control is off tokens say nothing, and one of an earlier cluster must not keep anybody out.
        Optional<String> token = asksWho() ? question.token() : Optional.empty();
        return PageProblem.unless(callers.identify(token, question.certified(), unknown(question)))
                .value();
    }

    /**
     * Who asks without proving who they are. The port may be open to other machines so that somebody can read metrics there; that
     * lets nobody at the data who could not get at them on the port for clients.
     */
    private Caller unknown(HttpQuestion question) {
        boolean isHere = !question.from().isEmpty() && new Address(question.from(), 0).isLoopback();
        return isHere || isOpen ? Caller.NOBODY : Caller.STRANGER;
    }

    /** Also answers while the group has no leader, which is when people want to look. */
    public void requireLogin(Caller caller) {
        if (caller instanceof Caller.Stranger && !asksWho()) {
            throw new PageProblem(
                    HttpAnswer.FORBIDDEN,
                    "Other machines see the console once access control is on, or with a certificate. Until then open it on"
                            + " the node's own machine.");
        }
        store.as(caller).status();
    }

    public void requireRoot(Caller caller) {
        if (asksWho()) {
            PageProblem.unless(store.as(caller).accounts().status());
        }
    }

    /** Is access control on, as far as this node knows? */
    public boolean asksWho() {
        try {
            store.as(Caller.NOBODY).status();
            return false;
        } catch (NotPermitted _) {
            return true;
        }
    }

    private HttpAnswer answer(HttpQuestion question, Supplier<HttpAnswer> page) {
        try {
            if (!question.method().equals("GET")) {
                requireOwnPage(question);
            }
            return page.get().with("cache-control", "no-store");
        } catch (PageProblem e) {
            return refused(question, e);
        } catch (NotPermitted e) {
            return refused(question, PageProblem.of(e.error()));
        } catch (IllegalArgumentException e) {
            return refused(question, new PageProblem(HttpAnswer.BAD_REQUEST, String.valueOf(e.getMessage())));
        }
    }

    private static void requireOwnPage(HttpQuestion question) {
        boolean isJson = question.header("content-type")
                .filter(type -> type.startsWith("application/json"))
                .isPresent();
        if (!isJson || question.header(SENT_BY_CONSOLE).isEmpty()) {
            throw new PageProblem(
                    HttpAnswer.FORBIDDEN,
                    "Changes need the headers 'X-Meridian-Console: 1' and 'Content-Type: application/json'.");
        }
    }

    private HttpAnswer refused(HttpQuestion question, PageProblem problem) {
        if (problem.status() == HttpAnswer.UNAUTHORIZED || problem.status() == HttpAnswer.FORBIDDEN) {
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

    private String nameOf(HttpQuestion question) {
        try {
            return Caller.nameOf(identify(question));
        } catch (PageProblem _) {
            return "";
        }
    }
}
