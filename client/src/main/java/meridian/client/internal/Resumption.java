package meridian.client.internal;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import meridian.client.MeridianException;
import meridian.client.NotAppliedException;
import meridian.client.internal.ServerStream.Item;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is reopened on another node when it breaks. It is driven by its reader, and idle while it is not read.
 * Only {@link #close} may be called by other threads.
 */
public final class Resumption<Q, R> implements AutoCloseable {
    private final Calls calls;
    private final MethodDescriptor<Q, R> method;
    private final Supplier<Q> message;

    /** Counts failures since the last message. Token rejections and connection failures are counted separately. */
    private int failures;

    private int logins;
    private @Nullable Endpoint endpoint;
    private String token = Login.NO_TOKEN;
    private volatile @Nullable ServerStream<Q, R> stream;
    private volatile boolean closed;

    /** @param message supplies the request each time the stream is opened */
    public Resumption(Calls calls, MethodDescriptor<Q, R> method, Supplier<Q> message) {
        this.calls = calls;
        this.method = method;
        this.message = message;
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns the next message. Empty on timeout, or if the stream was closed. */
    public Optional<R> next(Deadline deadline) throws InterruptedException {
        while (!closed) {
            Optional<Item<R>> item = opened(deadline).poll(deadline);
            if (item.isEmpty()) {
                return Optional.empty();
            }
            switch (item.get()) {
                case Item.Message<R>(R received) -> {
                    failures = 0;
                    logins = 0;
                    return Optional.of(received);
                }
                case Item.End<R> end -> ended(end, deadline);
            }
        }
        return Optional.empty();
    }

    private ServerStream<Q, R> opened(Deadline deadline) throws InterruptedException {
        ServerStream<Q, R> open = stream;
        if (open == null) {
            token = token(deadline);
            Endpoint chosen = calls.endpoints().next(Idempotency.READ, failures > 0 ? endpoint : null);
            Metadata headers = Headers.of(token, true);
            open = ServerStream.open(
                    chosen.channel(),
                    method,
                    headers,
                    message.get(),
                    calls.settings().watchBatchesMax());
            endpoint = chosen;
            stream = open;
            if (closed) {
                open.cancel();
            }
        }
        return open;
    }

    private String token(Deadline deadline) throws InterruptedException {
        try {
            return deadline.earlier(Deadline.in(calls.settings().timeLimit()))
                    .await(calls.login().token());
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        } catch (TimeoutException e) {
            throw new NotAppliedException("there was no login in time", e);
        }
    }

    /** Backs off before the next attempt, or throws if a retry cannot help. */
    private void ended(Item.End<R> end, Deadline deadline) throws InterruptedException {
        stream = null;
        if (closed) {
            return;
        }
        if (calls.isClosed()) {
            throw new NotAppliedException(method.getBareMethodName() + " has ended: the client is closed", null);
        }
        failures++;
        switch (end.decision()) {
            case NOT_LOGGED_IN -> {
                if (++logins > PendingCall.LOGINS_MAX || !calls.login().forget(token)) {
                    throw refused(end);
                }
                pause(deadline);
            }
            case REFUSED, FORBIDDEN, UNREADABLE -> throw refused(end);
            case NOT_SENT, NOT_NOW, OPEN -> {
                blame();
                pause(deadline);
            }
        }
    }

    private void blame() {
        Endpoint at = endpoint;
        if (at != null) {
            at.failed();
        }
    }

    private void pause(Deadline deadline) throws InterruptedException {
        Duration pause = calls.pause(failures);
        calls.awaitClosing(deadline.earlier(Deadline.in(pause)));
    }

    private MeridianException refused(Item.End<R> end) {
        return Failures.exception(
                new Failures.Circumstances(
                        String.valueOf(method.getBareMethodName()), String.valueOf(endpoint), failures),
                new Attempt.Completion.Failed<>(end.decision(), end.status()),
                Idempotency.READ,
                false);
    }

    /** The last message ended the stream, with a server error text as the reason. */
    public void refused(String reason, Deadline deadline) throws InterruptedException {
        ServerStream<Q, R> open = stream;
        if (open != null) {
            open.cancel();
        }
        ended(new Item.End<>(RetryDecision.of(reason), Status.UNAVAILABLE.withDescription(reason)), deadline);
    }

    @Override
    public void close() {
        closed = true;
        ServerStream<Q, R> open = stream;
        if (open != null) {
            open.cancel();
        }
    }
}
