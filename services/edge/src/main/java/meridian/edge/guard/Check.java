package meridian.edge.guard;

import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** A check that may refuse a request at the gateway. */
@FunctionalInterface
interface Check {
    /** Null if the request passes this check. Never blocks. */
    @Nullable
    Reply refuse(Request request);
}
