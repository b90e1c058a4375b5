package meridian.etcd;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import java.util.concurrent.atomic.AtomicLong;
import meridian.etcd.http.JsonCall;

/**
 * Memory limit for unsent responses to clients that read slowly or not at all. No response gets more than half of what
 * is left, so that small ones always fit.
 */
final class UnsentResponses {
    /** The message, its text, and the in-flight parts of both. */
    private static final int JSON_COPIES = 4;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();

    UnsentResponses(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    private boolean admits(long size) {
        long left = bytesMax - bytes.getAndAdd(size);
        boolean isAdmitted = size <= left / 2;
        if (!isAdmitted) {
            bytes.addAndGet(-size);
        }
        return isAdmitted;
    }

    /** The reservation for one response. */
    final class Budget {
        private static final int LEFT = -1;

        private final AtomicLong taken = new AtomicLong();

        /** Reserves memory for the response if there is enough; none if its client has disconnected. */
        boolean take(ServerCall<?, ?> call, Object response) {
            // The few responses that we encode by hand are small.
            long size = response instanceof MessageLite message ? message.getSerializedSize() : 0;
            return take(call instanceof JsonCall ? size * JSON_COPIES : size);
        }

        private boolean take(long size) {
            boolean isAdmitted = admits(size);
            if (isAdmitted && !taken.compareAndSet(0, size)) {
                bytes.addAndGet(-size);
            }
            return isAdmitted;
        }

        /** The response was sent, or its client has disconnected, possibly before there was one. */
        void leave() {
            bytes.addAndGet(-Math.max(0, taken.getAndSet(LEFT)));
        }
    }
}
