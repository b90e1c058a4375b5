package meridian.client.internal;

import io.grpc.ClientInterceptors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.client.MeridianException;
import meridian.client.NotAppliedException;
import meridian.client.OutcomeUnknownException;
import meridian.client.internal.Attempt.Completion;
import org.jspecify.annotations.Nullable;

/**
 * A call in progress, across its attempts. A request that was certainly not applied is retried on another node after a
 * backoff, until the deadline; one with an unknown outcome only if it is idempotent.
 *
 * <p>At any time either an attempt or a backoff is active, so the fields have one owner at a time.
 */
public final class PendingCall<Q, R, T> extends CompletableFuture<T> {
    static final int LOGINS_MAX = 2;

    private final Calls calls;
    private final Login login;
    private final Request<Q, R, T> request;
    private final Deadline deadline;
    private volatile @Nullable Attempt<Q, R> attempt;
    private volatile boolean inDoubt;
    private volatile @Nullable Endpoint failed;
    private final AtomicInteger attempts = new AtomicInteger();
    private int logins;

    PendingCall(Calls calls, Login login, Request<Q, R, T> request, Deadline deadline) {
        this.calls = calls;
        this.login = login;
        this.request = request;
        this.deadline = deadline;
    }

    /** Blocks for the response. An interrupt cancels the call, and the flag stays set. */
    public T now() {
        try {
            return awaitResponse();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted(e);
        }
    }

    /** Blocks for the response. An interrupt cancels the call, and is thrown. */
    public T awaitResponse() throws InterruptedException {
        try {
            return get();
        } catch (InterruptedException e) {
            cancel(true);
            throw e;
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        }
    }

    /** Blocks for the response even if the thread is interrupted. The call's deadline bounds the wait. */
    public T uninterrupted() {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return get();
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw Failures.rethrown(e);
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits until it completes, with any outcome. */
    public void awaitEnd() {
        handle((response, failure) -> response).join();
    }

    /** Returns the number of attempts, including unsent ones. */
    int attempts() {
        return attempts.get();
    }

    /** The last attempt was cancelled if it was still in flight; its outcome shows whether it may have been applied. */
    private MeridianException interrupted(InterruptedException cause) {
        Attempt<Q, R> last = attempt;
        boolean open = (last != null && isOpen(last.ending().join())) || inDoubt;
        return open && request.effect() != Idempotency.READ
                ? new OutcomeUnknownException(
                        request.name() + " was interrupted and may have happened or not: read before you write again",
                        cause)
                : new NotAppliedException(request.name() + " was interrupted before anything happened", cause);
    }

    private static boolean isOpen(Completion<?> ending) {
        return !(ending instanceof Completion.Failed<?> failure
                && failure.decision().isCertain());
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        stop();
        return cancelled;
    }

    /** Fails the call and cancels its attempt, for an external reason. */
    public void fail(MeridianException reason) {
        completeExceptionally(reason);
        stop();
    }

    private void stop() {
        Attempt<Q, R> current = attempt;
        if (current != null) {
            current.cancel();
        }
    }

    void attempt() {
        if (calls.isClosed()) {
            completeExceptionally(Failures.closed(request.name(), inDoubt));
        } else if (!isDone()) {
            logIn();
        }
    }

    /** A login in progress may outlast this call's deadline. */
    private void logIn() {
        CompletableFuture<String> token = login.token();
        if (token.isDone()) {
            token.whenComplete(this::send);
        } else {
            token.copy()
                    .orTimeout(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS)
                    .whenCompleteAsync(this::send, calls.executor());
        }
    }

    private void send(@Nullable String token, @Nullable Throwable error) {
        if (token == null || error != null) {
            completeExceptionally(Failures.withoutLogin(request.name(), Failures.unwrapped(error), inDoubt));
            return;
        }
        attempts.incrementAndGet();
        Endpoint endpoint = calls.endpoints().next(request.effect(), failed);
        Attempt<Q, R> next = new Attempt<>(
                ClientInterceptors.intercept(endpoint.channel(), request.interceptors()),
                request.method(),
                calls.attemptDeadline(request, deadline));
        // Published before anything is sent: a concurrent cancel either sees it, or is seen here.
        attempt = next;
        if (isDone()) {
            next.cancel();
        }
        next.begin(Headers.of(token, request.fresh()), request.message());
        next.ending().thenAccept(ending -> ended(endpoint, token, ending));
    }

    private void ended(Endpoint endpoint, String token, Completion<R> ending) {
        switch (ending) {
            case Completion.Responded<R>(R response) -> {
                endpoint.responded();
                responded(response);
            }
            case Completion.Failed<R> failed -> failed(endpoint, token, failed);
        }
    }

    private void responded(R response) {
        try {
            complete(request.response().apply(response));
        } catch (RuntimeException e) {
            completeExceptionally(e);
        }
    }

    private void failed(Endpoint endpoint, String token, Completion.Failed<R> failure) {
        if (isDone()) {
            return;
        }
        RetryDecision decision = failure.decision();
        if (decision.blamesNode()) {
            failed = endpoint;
            endpoint.failed();
            calls.errorOf(endpoint);
        }
        inDoubt |= !decision.isCertain() && request.effect() != Idempotency.READ;
        Duration pause = decision == RetryDecision.NOT_LOGGED_IN ? Duration.ZERO : calls.pause(attempts.get());
        if (mayRetry(decision, token) && pause.toNanos() < deadline.remainingNanos()) {
            calls.later(pause, this::attempt);
        } else {
            completeExceptionally(Failures.exception(describe(endpoint), failure, request.effect(), inDoubt));
        }
    }

    private boolean mayRetry(RetryDecision decision, String token) {
        if (calls.isClosed()) {
            return false;
        }
        if (decision == RetryDecision.NOT_LOGGED_IN) {
            return logins++ < LOGINS_MAX && login.forget(token);
        }
        return decision.allowsRetry(request.effect());
    }

    private Failures.Circumstances describe(Endpoint endpoint) {
        return new Failures.Circumstances(request.name(), endpoint.toString(), attempts.get());
    }
}
