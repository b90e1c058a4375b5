package meridian.etcd.http;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.concurrent.EventExecutor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.etcd.EtcdErrors;
import meridian.etcd.RequestObserver;
import meridian.etcd.Staleness;

/**
 * A call received as JSON. Its handler sees an ordinary gRPC call: the listener is called on the connection's event
 * loop, and calls from other threads are executed there, in order.
 */
public final class JsonCall<Q, R> extends ServerCall<Q, R> {
    /** Unsent bytes at which the call is no longer ready; as in gRPC. */
    private static final int READY_BYTES = 32 << 10;

    private final MethodDescriptor<Q, R> method;
    private final Descriptor responses;
    private final Attributes attributes;
    private final EventExecutor loop;
    private final HttpReply reply;
    private final Runnable drained;
    private final RequestObserver.Call observed;

    /** Bytes of messages that were sent but not yet written to the client. */
    private final AtomicInteger unsent = new AtomicInteger();

    private volatile boolean cancelled;

    // From here on: only for the event loop.
    private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
    private final Queue<byte[]> requests = new ArrayDeque<>();
    private long wanted;
    private boolean complete;
    private boolean over;
    private String response = "{}";

    /** The connection that a call comes from. */
    record Origin(Attributes attributes, EventExecutor loop, HttpReply reply) {}

    private JsonCall(
            MethodDescriptor<Q, R> method,
            Descriptor responses,
            Origin origin,
            RequestObserver.Call observed,
            Runnable drained) {
        this.method = method;
        this.responses = responses;
        this.attributes = origin.attributes();
        this.loop = origin.loop();
        this.reply = origin.reply();
        this.drained = drained;
        this.observed = observed;
    }

    /** @param drained runs when queued requests were consumed */
    static <Q, R> JsonCall<Q, R> open(
            ServerMethodDefinition<Q, R> method,
            Descriptor responses,
            Origin origin,
            Metadata headers,
            RequestObserver observer,
            Runnable drained) {
        RequestObserver.Call observed =
                observer.began(method.getMethodDescriptor().getFullMethodName(), headers);
        var call = new JsonCall<>(method.getMethodDescriptor(), responses, origin, observed, drained);
        call.guarded(() -> call.listener = method.getServerCallHandler().startCall(call, headers));
        return call;
    }

    /** One more message of the client. */
    void offer(byte[] request) {
        requests.add(request);
        deliver();
    }

    /** The client sends no more. */
    void complete() {
        complete = true;
        deliver();
    }

    /** Received requests that the handler has not requested yet. */
    int waiting() {
        return requests.size();
    }

    /**
     * Cancels the call for its handler; its client gets the connection's response, or has disconnected.
     *
     * @return whether it was still open
     */
    boolean cancel() {
        if (over) {
            return false;
        }
        over = true;
        cancelled = true;
        observed.ended(Status.Code.CANCELLED.name());
        guarded(listener::onCancel);
        return true;
    }

    private void deliver() {
        boolean took = false;
        while (!over && wanted > 0 && !requests.isEmpty()) {
            wanted--;
            took = true;
            byte[] request = requests.remove();
            guarded(() -> listener.onMessage(method.parseRequest(new ByteArrayInputStream(request))));
        }
        if (!over && complete && requests.isEmpty()) {
            complete = false;
            guarded(listener::onHalfClose);
        }
        if (took) {
            drained.run();
        }
    }

    /** An exception from a service is our bug: it ends only this call. */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            finish(EtcdErrors.of(e).status(), new Metadata());
        }
    }

    @Override
    public void request(int count) {
        loop.execute(() -> {
            wanted += count;
            deliver();
        });
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // A JSON client needs none of them, and the status is not known yet.
    }

    /** Serialized on the calling thread, where a long message delays no other connection. */
    @Override
    public void sendMessage(R message) {
        byte[] bytes = bytes(message);
        String text = JsonText.print(responses, bytes);
        unsent.addAndGet(bytes.length);
        loop.execute(() -> send(text, bytes.length));
    }

    private byte[] bytes(R message) {
        try (InputStream stream = method.streamResponse(message)) {
            return stream.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("reading from memory failed", e);
        }
    }

    private void send(String text, int bytes) {
        if (over) {
            return;
        }
        if (method.getType().serverSendsOneMessage()) {
            response = text;
        } else {
            reply.part(JsonText.ofStream(text)).addListener(_ -> sent(bytes));
        }
    }

    private void sent(int bytes) {
        int before = unsent.getAndAdd(-bytes);
        if (!over && before >= READY_BYTES && before - bytes < READY_BYTES) {
            guarded(listener::onReady);
        }
    }

    @Override
    public boolean isReady() {
        return unsent.get() < READY_BYTES;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        loop.execute(() -> finish(status, trailers));
    }

    private void finish(Status status, Metadata trailers) {
        if (over) {
            return;
        }
        over = true;
        observed.ended(status.getCode().name());
        ChannelFuture written = method.getType().serverSendsOneMessage()
                ? reply.whole(
                        HttpStatus.of(status.getCode()),
                        HttpReply.JSON,
                        status.isOk() ? response : JsonText.error(status),
                        headers(trailers))
                : endStream(status);
        written.addListener(_ -> guarded(listener::onComplete));
    }

    private static HttpHeaders headers(Metadata trailers) {
        String age = trailers.get(Staleness.AGE);
        return age == null ? EmptyHttpHeaders.INSTANCE : new DefaultHttpHeaders().set(Staleness.AGE.name(), age);
    }

    private ChannelFuture endStream(Status status) {
        if (status.isOk()) {
            return reply.end();
        }
        if (reply.hasBegun()) {
            reply.part(JsonText.errorOfStream(status));
            return reply.end();
        }
        return reply.whole(HttpStatus.of(status.getCode()), HttpReply.JSON, JsonText.errorOfStream(status));
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }
}
