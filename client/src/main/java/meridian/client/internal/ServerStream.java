package meridian.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A server stream with flow control: at most a fixed number of unconsumed messages is taken from the connection, so a
 * slow reader makes the node wait.
 */
final class ServerStream<Q, R> extends ClientCall.Listener<R> {
    /** Bounded by what is requested, and one for the end. */
    private final BlockingQueue<Item<R>> items = new LinkedBlockingQueue<>();

    private final ClientCall<Q, R> call;
    private boolean responded;

    private ServerStream(Channel channel, MethodDescriptor<Q, R> method) {
        this.call = channel.newCall(method, CallOptions.DEFAULT);
    }

    /** @param capacity how many messages may be buffered */
    static <Q, R> ServerStream<Q, R> open(
            Channel channel, MethodDescriptor<Q, R> method, Metadata headers, Q message, int capacity) {
        ServerStream<Q, R> stream = new ServerStream<>(channel, method);
        stream.call.start(stream, headers);
        stream.call.request(capacity);
        stream.call.sendMessage(message);
        if (method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING) {
            // There are no further requests. A watch would treat the half-close as its end.
            stream.call.halfClose();
        }
        return stream;
    }

    /** An item of the stream. */
    sealed interface Item<R> {
        record Message<R>(R message) implements Item<R> {}

        record End<R>(RetryDecision decision, Status status) implements Item<R> {}
    }

    /** Empty on timeout. */
    Optional<Item<R>> poll(Deadline deadline) throws InterruptedException {
        Item<R> item = items.poll(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
        if (item instanceof Item.Message<R>) {
            call.request(1);
        }
        return Optional.ofNullable(item);
    }

    void cancel() {
        call.cancel("given up", null);
    }

    @Override
    public void onHeaders(Metadata headers) {
        responded = true;
    }

    @Override
    public void onMessage(R message) {
        items.add(new Item.Message<>(message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        items.add(new Item.End<>(RetryDecision.of(status, trailers, true, responded), status));
    }
}
