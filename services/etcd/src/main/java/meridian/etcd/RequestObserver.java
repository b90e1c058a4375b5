package meridian.etcd;

import io.grpc.Metadata;

/** Hears of every call of a client, for metrics. Calls come on event loops: it must not block then, and never throw. */
@FunctionalInterface
public interface RequestObserver {
    /** For whoever does not want to know. */
    RequestObserver NONE = _ -> _ -> {};

    /** @param method the service and its method, such as {@code etcdserverpb.KV/Put} */
    Call began(String method);

    /** For who wants to see the headers, too. */
    default Call began(String method, Metadata headers) {
        return began(method);
    }

    /** All that was measured, as Prometheus reads it; for clients that look for it where etcd has it. May take a while. */
    default String metrics() {
        return "";
    }

    /** A call that is under way. */
    @FunctionalInterface
    interface Call {
        /** @param code gRPC's name of the status it ended with, such as {@code OK} */
        void ended(String code);
    }
}
