package meridian.etcd;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import meridian.server.ConnectionLimit;
import org.jspecify.annotations.Nullable;

/** Accounts for the memory of gRPC calls whose messages are not complete yet. */
record RequestIntake(UnfinishedRequests unfinished, LargeRequests large) implements ServerInterceptor {
    /** A connection's event loop. */
    static final Attributes.Key<EventLoop> LOOP = Attributes.Key.create("event-loop");

    /** Its slot in the port's connection limit, which it keeps once it has sent a request. */
    static final Attributes.Key<ConnectionLimit.Connection> CONNECTION = Attributes.Key.create("connection");

    /** A call's memory before it has a request: gRPC accepts headers of 8 KiB. */
    private static final int CALL_BYTES = 10 << 10;

    /** Threshold for a message on an established stream. Smaller ones are too frequent to count. */
    private static final int LARGE_BYTES = 16 << 10;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        EventLoop loop = call.getAttributes().get(LOOP);
        CallTracer tracer = CallTracer.current();
        ConnectionLimit.Connection connection = call.getAttributes().get(CONNECTION);
        if (loop == null || connection == null || tracer == null) {
            return next.startCall(call, headers);
        }
        Counted<Q, R> counted = new Counted<>(call, unfinished, loop, connection);
        tracer.report(counted);
        return counted.listener(new SizeCheck<>(next.startCall(counted, headers), counted, headers));
    }

    /** Sees messages before {@link ServedMethod} parses them. */
    private final class SizeCheck<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private Metadata headers;
        private boolean refused;

        SizeCheck(ServerCall.Listener<Q> server, ServerCall<Q, ?> call, Metadata headers) {
            super(server);
            this.call = call;
            this.headers = headers;
        }

        @Override
        @SuppressWarnings("unchecked") // The message was an InputStream.
        public void onMessage(Q message) {
            Q checked = message instanceof InputStream bytes ? (Q) check(bytes) : message;
            if (!refused) {
                super.onMessage(checked);
            }
        }

        private InputStream check(InputStream message) {
            try {
                if (message instanceof KnownLength) {
                    checkSize(message.available());
                    return message;
                }
                // It is compressed.
                byte[] start = message.readNBytes(LargeRequests.UNTRUSTED_BYTES_MAX + 1);
                checkSize(start.length);
                return new SequenceInputStream(new ByteArrayInputStream(start), message);
            } catch (IOException e) {
                refuse(Status.INTERNAL.withDescription("grpc: failed to decompress the received message"));
                return message;
            }
        }

        private void checkSize(int bytes) {
            if (bytes > LargeRequests.UNTRUSTED_BYTES_MAX) {
                large.refusal(call.getAttributes(), headers).ifPresent(this::refuse);
            }
        }

        private void refuse(Status status) {
            refused = true;
            call.close(status, CallOutcome.refused(status).trailers());
        }

        @Override
        public void onHalfClose() {
            // They would stay in memory for as long as the call waits.
            headers = new Metadata();
            if (!refused) {
                super.onHalfClose();
            }
        }
    }

    /** Receives the byte counts of a call's incoming messages. */
    @FunctionalInterface
    interface Meter {
        void received(long bytes);
    }

    /** A call that may be closed here; its handler then sees a client cancellation. */
    private static final class Counted<Q, R> extends SimpleForwardingServerCall<Q, R> implements Meter {
        private final UnfinishedRequests unfinished;
        private final EventLoop loop;
        private final ConnectionLimit.Connection connection;
        private final boolean hasOneRequest;
        private volatile boolean isClosed;

        // For the event loop only.
        private UnfinishedRequests.@Nullable Request request;
        private long received;

        Counted(
                ServerCall<Q, R> call,
                UnfinishedRequests unfinished,
                EventLoop loop,
                ConnectionLimit.Connection connection) {
            super(call);
            this.unfinished = unfinished;
            this.loop = loop;
            this.connection = connection;
            this.hasOneRequest = call.getMethodDescriptor().getType().clientSendsOneMessage();
            begin(CALL_BYTES);
        }

        private void begin(long bytes) {
            request = unfinished.begin(bytes, () -> loop.execute(this::cut));
        }

        @Override
        public void received(long bytes) {
            received += bytes;
            if (request != null) {
                request.grow(bytes);
            } else if (!hasOneRequest && received > LARGE_BYTES) {
                begin(received);
            }
        }

        private void arrived() {
            connection.requested();
            complete();
        }

        private void complete() {
            received = 0;
            if (request != null) {
                request.complete();
                request = null;
            }
        }

        /** Unless it was completed in the last moment. */
        private void cut() {
            if (request != null && !isClosed) {
                close(EtcdErrors.TOO_SLOW, new Metadata());
            }
        }

        ServerCall.Listener<Q> listener(ServerCall.Listener<Q> server) {
            return new SimpleForwardingServerCallListener<>(server) {
                @Override
                public void onMessage(Q message) {
                    if (!hasOneRequest) {
                        arrived();
                    }
                    super.onMessage(message);
                }

                @Override
                public void onHalfClose() {
                    arrived();
                    super.onHalfClose();
                }

                @Override
                public void onCancel() {
                    complete();
                    super.onCancel();
                }

                @Override
                public void onComplete() {
                    complete();
                    super.onComplete();
                }
            };
        }

        @Override
        public void request(int messages) {
            if (!isClosed) {
                super.request(messages);
            }
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (!isClosed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(R message) {
            if (!isClosed) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isClosed) {
                isClosed = true;
                super.close(status, trailers);
            }
        }
    }
}
