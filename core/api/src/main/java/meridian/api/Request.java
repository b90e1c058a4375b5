package meridian.api;

import java.util.Optional;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.command.ApiError;
import meridian.server.Refusal;

/** One call of the administration API. It authorizes the caller, and audits denials. */
public final class Request {
    private final ApiContext node;
    private final Caller caller;
    private final String from;
    private final String action;
    private volatile String target;

    /** @param action its name in the audit log */
    Request(ApiContext node, Caller caller, String from, String action, String target) {
        this.node = node;
        this.caller = caller;
        this.from = from;
        this.action = action;
        this.target = target;
    }

    /** Returns the identity under which a stored resource, such as a pipeline, acts for its owner. Without access control it was permitted when it was created. */
    public static Caller callerOf(String owner) {
        return new Caller.Certified(owner.isEmpty() ? Access.ROOT : owner);
    }

    public Caller caller() {
        return caller;
    }

    /** Returns the client's IP address. */
    public String from() {
        return from;
    }

    public Authorizer user() {
        return node.authorizer(caller);
    }

    /** Returns the user's name; empty while access control is off. */
    public String owner() {
        return user().isOpen() ? "" : Caller.nameOf(caller);
    }

    public boolean may(String kind, Action needed, String name) {
        return user().use(kind, needed, Bytes.utf8(name)).isEmpty();
    }

    public void require(String kind, Action needed, String name) {
        require(name, Denials.of(user(), kind, needed, name));
    }

    public void requireRoot(String name) {
        require(name, Denials.ofRoot(user()));
    }

    /** @param name what the call is about, for the audit log */
    public void require(String name, Optional<String> denial) {
        target = name;
        denial.ifPresent(reason -> {
            throw refuse(Refusal.Code.PERMISSION_DENIED, reason);
        });
    }

    Refusal refuse(Refusal.Code code, String reason) {
        audit(action, target, AuditEntry.Outcome.REFUSED, reason);
        return new Refusal(code, reason);
    }

    /** Makes a change, and writes its outcome to the audit log. A change that has failed may still have happened, in whole or in part. */
    public <T> T audited(String change, String name, Supplier<T> work) {
        try {
            T result = work.get();
            audit(change, name, AuditEntry.Outcome.ALLOWED, "");
            return result;
        } catch (RuntimeException e) {
            ApiError error = Api.errorOf(e);
            if (error.code() != Refusal.Code.PERMISSION_DENIED) {
                audit(change, name, AuditEntry.Outcome.FAILED, error.message());
            }
            throw e;
        }
    }

    void auditSuccess() {
        audit(action, target, AuditEntry.Outcome.ALLOWED, "");
    }

    private void audit(String change, String name, AuditEntry.Outcome outcome, String reason) {
        node.audit().record(new AuditEntry(Caller.nameOf(caller), from, change, name, outcome, reason));
    }
}
