package meridian.etcd;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Reports one call to an observer, and its bytes to a meter. */
final class CallTracer extends ServerStreamTracer {
    private static final Context.Key<CallTracer> CURRENT = Context.key("call-tracer");

    private final RequestObserver.Call call;

    /** Bytes arrive on the connection's event loop, where this is set. */
    private RequestIntake.@Nullable Meter meter;

    private CallTracer(RequestObserver.Call call) {
        this.call = call;
    }

    static Factory factory(RequestObserver observer) {
        return new Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallTracer(observer.began(method, headers));
            }
        };
    }

    /** The tracer of the call that is starting on this thread. */
    static @Nullable CallTracer current() {
        return CURRENT.get();
    }

    void report(RequestIntake.Meter newMeter) {
        meter = newMeter;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(CURRENT, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        if (meter != null) {
            meter.received(bytes);
        }
    }

    @Override
    public void streamClosed(Status status) {
        call.ended(status.getCode().name());
    }
}
