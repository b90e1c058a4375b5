package meridian.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends one request to one node, and reports its outcome. */
final class Attempt<Q, R> extends ClientCall.Listener<R> {
    /** Set once any part of the request may have left this process. */
    private volatile boolean sent;

    private final CompletableFuture<Completion<R>> ending = new CompletableFuture<>();
    private final ClientCall<Q, R> call;

    /** Guarded by this. */
    private boolean begun;

    private boolean responded;
    private @Nullable R response;

    /** Does not send anything yet. */
    Attempt(Channel channel, MethodDescriptor<Q, R> method, Deadline deadline) {
        this.call = channel.newCall(
                method,
                CallOptions.DEFAULT
                        .withDeadlineAfter(Math.max(1, deadline.remainingNanos()), TimeUnit.NANOSECONDS)
                        .withStreamTracerFactory(new Tracing()));
    }

    static <Q, R> Attempt<Q, R> start(
            Channel channel, MethodDescriptor<Q, R> method, Metadata headers, Q message, Deadline deadline) {
        Attempt<Q, R> attempt = new Attempt<>(channel, method, deadline);
        attempt.begin(headers, message);
        return attempt;
    }

    /** Does nothing if it was already cancelled. */
    synchronized void begin(Metadata headers, Q message) {
        if (ending.isDone()) {
            return;
        }
        begun = true;
        call.start(this, headers);
        call.request(2);
        call.sendMessage(message);
        call.halfClose();
    }

    /** Returns the attempt's outcome as a future that never fails. */
    CompletableFuture<Completion<R>> ending() {
        return ending;
    }

    /** Ends the attempt at once. */
    synchronized void cancel() {
        if (begun) {
            call.cancel("given up", null);
        } else {
            ending.complete(new Completion.Failed<>(RetryDecision.NOT_SENT, Status.CANCELLED));
        }
    }

    @Override
    public void onHeaders(Metadata headers) {
        responded = true;
    }

    @Override
    public void onMessage(R message) {
        response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        R complete = response;
        if (status.isOk() && complete != null) {
            ending.complete(new Completion.Responded<>(complete));
        } else {
            Status failure = status.isOk() ? Status.INTERNAL.withDescription("no response was received") : status;
            ending.complete(new Completion.Failed<>(RetryDecision.of(failure, trailers, sent, responded), failure));
        }
    }

    /** The outcome of an attempt. */
    sealed interface Completion<R> {
        record Responded<R>(R response) implements Completion<R> {}

        record Failed<R>(RetryDecision decision, Status status) implements Completion<R> {
            String text() {
                String description = status.getDescription();
                return description == null ? status.getCode().name() : description;
            }
        }
    }

    /** A message counts as sent once it is in the connection's queue, where it can no longer be withdrawn. */
    private final class Tracing extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    sent = true;
                }

                @Override
                public void outboundMessageSent(int sequence, long wireSize, long size) {
                    sent = true;
                }
            };
        }
    }
}
