package meridian.etcd.service;

import io.grpc.Status;
import java.util.Optional;
import meridian.etcd.CallContext;

/** A stream that stays open until its client or the node closes it. */
interface OpenStream {
    /** Whether its client wants it closed when there is no leader. */
    boolean requiresLeader();

    /** The call's context, if its permissions were checked at the start and must be rechecked. */
    default Optional<CallContext> context() {
        return Optional.empty();
    }

    /** Closes it soon; may be called from any thread, and more than once. */
    void end(Status status);
}
