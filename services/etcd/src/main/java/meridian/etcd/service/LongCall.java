package meridian.etcd.service;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallOutcome;
import meridian.etcd.SingleRequestCall;

/** A call with one request that may stay open for any time. It counts as a stream, and ends when its client disconnects or the node stops. */
abstract class LongCall<Q, R> extends SingleRequestCall<Q, R> implements OpenStream {
    /** Completes when the call ends. */
    final CompletableFuture<CallOutcome> ending = new CompletableFuture<>();

    private final OpenStreams streams;
    private final boolean requiresLeader;

    LongCall(AuthInterceptor interceptor, ServerCall<?, R> call, Metadata headers, OpenStreams streams) {
        super(interceptor, call, headers);
        this.streams = streams;
        this.requiresLeader = LeaderWatch.isDemandedBy(headers);
    }

    @Override
    public boolean requiresLeader() {
        return requiresLeader;
    }

    @Override
    protected boolean admit() {
        return streams.admit(this);
    }

    @Override
    protected boolean admit(Q complete) {
        return streams.admitRequest(this, (MessageLite) complete);
    }

    @Override
    protected void ended(CallOutcome outcome) {
        streams.left(this);
        ending.complete(outcome);
    }

    @Override
    public void onCancel() {
        end(Status.CANCELLED);
    }
}
