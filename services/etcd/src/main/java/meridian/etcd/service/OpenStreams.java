package meridian.etcd.service;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import meridian.etcd.EtcdErrors;

/** Registry of open streams, to count and close them. */
public final class OpenStreams {
    private static final int REQUEST_BYTES_PER_STREAM = 128;

    private final int max;

    /** How often each stream counts against the limit. */
    private final Map<OpenStream, Integer> weights = new ConcurrentHashMap<>();

    private final Set<OpenStream> open = weights.keySet();
    private final AtomicLong total = new AtomicLong();

    public OpenStreams(int max) {
        this.max = max;
    }

    /** Admits a stream if under the limit. Streams that open concurrently may exceed the limit by a few. */
    boolean admit(OpenStream stream) {
        if (total.get() >= max) {
            return false;
        }
        total.incrementAndGet();
        weights.put(stream, 1);
        return true;
    }

    /** Counts the request that a stream keeps while it waits. If it returns false, the caller must end the stream. */
    boolean admitRequest(OpenStream stream, MessageLite request) {
        int more = request.getSerializedSize() / REQUEST_BYTES_PER_STREAM;
        return more == 0
                || (weights.computeIfPresent(stream, (_, weight) -> weight + more) != null
                        && total.addAndGet(more) <= max);
    }

    void left(OpenStream stream) {
        total.addAndGet(-Objects.requireNonNullElse(weights.remove(stream), 0));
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
