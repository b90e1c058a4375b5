package meridian.etcd;

import io.grpc.ServerCall;
import io.grpc.Status;

/** Receives a client's messages within one call. */
public abstract class RequestListener<Q> extends ServerCall.Listener<Q> {
    /** Closes the call soon, unless it is already closed, because of a client error or a local condition. */
    public abstract void end(Status status);
}
