package meridian.etcd;

import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import java.util.concurrent.atomic.AtomicLong;
import meridian.etcd.http.JsonCall;

/**
 * What answers take in memory that are on their way to clients, who may read them slowly or not at all. No answer gets more
 * than half of what is left, so that there is always room for small ones.
 */
final class UnsentResponses {
    /** The message, its text, and what of both is under way. */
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

    /** The room for one answer. */
    final class Room {
        private static final int LEFT = -1;

        private final AtomicLong taken = new AtomicLong();

        /** Takes room for the answer if there is enough, and none if its client has gone. */
        boolean take(ServerCall<?, ?> call, Object answer) {
            // The few answers that we write by ourselves are small.
            long size = answer instanceof MessageLite message ? message.getSerializedSize() : 0;
            return take(call instanceof JsonCall ? size * JSON_COPIES : size);
        }

        private boolean take(long size) {
            boolean isAdmitted = admits(size);
            if (isAdmitted && !taken.compareAndSet(0, size)) {
                bytes.addAndGet(-size);
            }
            return isAdmitted;
        }

        /** The answer has been sent, or its client has gone, perhaps before there was one. */
        void leave() {
            bytes.addAndGet(-Math.max(0, taken.getAndSet(LEFT)));
        }
    }
}
