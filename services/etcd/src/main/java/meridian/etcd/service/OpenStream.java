package meridian.etcd.service;

import io.grpc.Status;
import java.util.Optional;
import meridian.etcd.CallContext;

/** A stream that stays open until its client or the node ends it. */
interface OpenStream {
    /** Does its client want it to end when nobody leads? */
    boolean demandsLeader();

    /** Who makes the call, if what he asked for was checked once when it began and has to be checked again. */
    default Optional<CallContext> context() {
        return Optional.empty();
    }

    /** Ends it soon; may come from any thread, and more than once. */
    void end(Status status);
}
