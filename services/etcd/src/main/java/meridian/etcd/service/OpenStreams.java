package meridian.etcd.service;

import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import meridian.etcd.EtcdErrors;

/** Registry of open streams, to count and close them. */
public final class OpenStreams {
    private final int max;
    private final Set<OpenStream> open = ConcurrentHashMap.newKeySet();

    public OpenStreams(int max) {
        this.max = max;
    }

    /** Admits a stream if under the limit. Streams that open concurrently may exceed the limit by a few. */
    boolean admit(OpenStream stream) {
        return open.size() < max && open.add(stream);
    }

    void left(OpenStream stream) {
        open.remove(stream);
    }

    public void endAll(Status status) {
        open.forEach(stream -> stream.end(status));
    }

    /** Users, roles or permissions have changed: closes the streams that are no longer authorized. */
    void checkPermissions() {
        open.forEach(stream -> stream.context()
                .ifPresent(context -> context.mayStill().whenComplete((_, error) -> {
                    if (error != null
                            && EtcdErrors.isRefusal(EtcdErrors.of(error).status())) {
                        stream.end(EtcdErrors.of(error).status());
                    }
                })));
    }

    void closeThoseRequiringLeader(Status status) {
        open.forEach(stream -> {
            if (stream.requiresLeader()) {
                stream.end(status);
            }
        });
    }
}
