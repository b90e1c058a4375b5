package meridian.etcd.service;

import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import meridian.etcd.EtcdErrors;

/** The streams that are open, so that they can be counted and ended. */
public final class OpenStreams {
    private final int max;
    private final Set<OpenStream> open = ConcurrentHashMap.newKeySet();

    public OpenStreams(int max) {
        this.max = max;
    }

    /** Is there room for one more? Streams that open at the same moment may exceed the limit by a few. */
    boolean admit(OpenStream stream) {
        return open.size() < max && open.add(stream);
    }

    void left(OpenStream stream) {
        open.remove(stream);
    }

    public void endAll(Status status) {
        open.forEach(stream -> stream.end(status));
    }

    /** Users, roles or permissions have changed: ends what its caller may no longer do. */
    void checkPermissions() {
        open.forEach(stream -> stream.context()
                .ifPresent(context -> context.mayStill().whenComplete((_, error) -> {
                    if (error != null
                            && EtcdErrors.isRefusal(EtcdErrors.of(error).status())) {
                        stream.end(EtcdErrors.of(error).status());
                    }
                })));
    }

    void endThoseThatDemandLeader(Status status) {
        open.forEach(stream -> {
            if (stream.demandsLeader()) {
                stream.end(status);
            }
        });
    }
}
