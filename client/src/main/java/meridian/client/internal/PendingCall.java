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
import meridian.client.internal.Attempt.Ending;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way to an answer, from one attempt to the next. What certainly did not happen is tried again, at
 * another node and after a pause, until the deadline; what may have happened only if it does no harm twice.
 *
 * <p>At any time either an attempt is under way or a pause; so the fields have one owner after the other.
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

    /** For whoever can do nothing useful before there is an answer. An interrupt ends the call, and stays set. */
    public T now() {
        try {
            return awaitAnswer();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted(e);
        }
    }

    /** As {@link #now}, for callers who say that they can be interrupted. */
    public T awaitAnswer() throws InterruptedException {
        try {
            return get();
        } catch (InterruptedException e) {
            cancel(true);
            throw e;
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        }
    }

    /** As {@link #now}, for what has to be done also by a thread that was interrupted. The deadline bounds it. */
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

    /** Until it has ended, however it does. */
    public void awaitEnd() {
        handle((answer, failure) -> answer).join();
    }

    /** How often it was sent, or should have been. */
    int attempts() {
        return attempts.get();
    }

    /** The last attempt was cancelled, if it was still under way; how it ended says whether it can have done something. */
    private MeridianException interrupted(InterruptedException cause) {
        Attempt<Q, R> last = attempt;
        boolean open = (last != null && isOpen(last.ending().join())) || inDoubt;
        return open && request.effect() != Idempotency.READ
                ? new OutcomeUnknownException(
                        request.name() + " was interrupted and may have happened or not: read before you write again",
                        cause)
                : new NotAppliedException(request.name() + " was interrupted before anything happened", cause);
    }

    private static boolean isOpen(Ending<?> ending) {
        return !(ending instanceof Ending.Failed<?> failure
                && failure.decision().isCertain());
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        stop();
        return cancelled;
    }

    /** Ends it, and what is under way for it, for a reason from outside. */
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

    /** A login that is under way may take longer than this call has. */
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
        // Known before anything is sent: whoever cancels sees it, or is seen here.
        attempt = next;
        if (isDone()) {
            next.cancel();
        }
        next.begin(Headers.of(token, request.fresh()), request.message());
        next.ending().thenAccept(ending -> ended(endpoint, token, ending));
    }

    private void ended(Endpoint endpoint, String token, Ending<R> ending) {
        switch (ending) {
            case Ending.Answered<R>(R answer) -> {
                endpoint.answered();
                answered(answer);
            }
            case Ending.Failed<R> failed -> failed(endpoint, token, failed);
        }
    }

    private void answered(R answer) {
        try {
            complete(request.answer().apply(answer));
        } catch (RuntimeException e) {
            completeExceptionally(e);
        }
    }

    private void failed(Endpoint endpoint, String token, Ending.Failed<R> failure) {
        if (isDone()) {
            return;
        }
        RetryDecision decision = failure.decision();
        if (decision.blamesNode()) {
            failed = endpoint;
            endpoint.failed();
            calls.troubleWith(endpoint);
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
