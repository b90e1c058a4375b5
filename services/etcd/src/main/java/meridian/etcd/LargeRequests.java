package meridian.etcd;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;
import meridian.access.AccessProblem;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.component.AccessControl;
import meridian.store.Reply;
import meridian.store.StoreError;

/**
 * Refuses large requests of unauthenticated clients and of users without a role before they are parsed. Parsing takes many times
 * a request's size in memory, and runs on the event loops that also carry consensus.
 */
public final class LargeRequests {
    public static final int UNTRUSTED_BYTES_MAX = 64 << 10;

    private final Optional<AccessControl> access;
    private final AuthInterceptor interceptor;
    private final AuditTrail audit;

    /** @param access empty for a server without a node, which refuses nothing here */
    LargeRequests(Optional<AccessControl> access, AuthInterceptor interceptor, AuditTrail audit) {
        this.access = access;
        this.interceptor = interceptor;
        this.audit = audit;
    }

    /** For a request of more than {@link #UNTRUSTED_BYTES_MAX}. Does not block. */
    public Optional<Status> refusal(Attributes connection, Metadata headers) {
        if (access.isEmpty()) {
            return Optional.empty();
        }
        boolean enabled = access.get().state().enabled();
        // A token that this node cannot verify at once counts as invalid: clients then log in again.
        Optional<Caller> caller = interceptor
                                .identify(connection, enabled ? headers : new Metadata())
                                .getNow(null)
                        instanceof Reply.Done<Caller> done
                ? Optional.of(done.value())
                : Optional.empty();
        Optional<AccessProblem> problem = caller.isEmpty()
                ? Optional.of(AccessProblem.INVALID_TOKEN)
                : access.get().authorizer(caller.get()).anyRole();
        problem.ifPresent(reason -> audit.record(new AuditEntry(
                caller.map(Caller::nameOf).orElse(""),
                Peer.address(connection),
                "large request",
                "",
                AuditEntry.Outcome.REFUSED,
                reason.name())));
        return problem.map(reason -> EtcdErrors.of(new StoreError.AccessRefused(reason)));
    }
}
