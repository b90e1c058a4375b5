package meridian.base.canary;

import io.grpc.Status;
import meridian.store.Reply;

/** A canary in the lowest layer that uses the store and a protocol, in an unannotated package. */
public final class ReachesUp {
    private ReachesUp() {}

    static String reach() {
        return new Reply.Header(0, 0).toString() + Status.OK;
    }
}
