package meridian.etcd;

import io.grpc.Metadata;

/** Observes every client call, for metrics. Called on event loops: it must not block, and never throw. */
@FunctionalInterface
public interface RequestObserver {
    /** Observes nothing. */
    RequestObserver NONE = _ -> _ -> {};

    /** @param method the service and its method, such as {@code etcdserverpb.KV/Put} */
    Call began(String method);

    /** Reports the start of a call, for observers that also need the headers. */
    default Call began(String method, Metadata headers) {
        return began(method);
    }

    /** Returns all metrics in Prometheus format, for clients that expect them at etcd's path. May be slow. */
    default String metrics() {
        return "";
    }

    /** An in-flight call. */
    @FunctionalInterface
    interface Call {
        /** @param code gRPC's name of the status it ended with, such as {@code OK} */
        void ended(String code);
    }
}
