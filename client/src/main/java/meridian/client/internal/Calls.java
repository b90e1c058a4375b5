package meridian.client.internal;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.client.NotAppliedException;
import meridian.client.Settings;

/** Sends each request to a suitable node. */
public final class Calls {
    private static final String NO_ACCESS_CONTROL = "authentication is not enabled";

    private final Settings settings;
    private final Endpoints endpoints;
    private final Executor executor;
    private final LeaderFinder finder;
    private final Login login;
    private final Login anonymous;
    private final AtomicInteger underWay = new AtomicInteger();
    private final CountDownLatch closing = new CountDownLatch(1);

    public Calls(Settings settings, Credentials credentials, Endpoints endpoints, Executor executor) {
        this.settings = settings;
        this.endpoints = endpoints;
        this.executor = executor;
        this.login = new Login(credentials, this::authenticate);
        this.anonymous = new Login(new Credentials.None(), this::authenticate);
        this.finder = new LeaderFinder(endpoints, settings, login);
    }

    /** Call once, after initialization. */
    public void start() {
        if (endpoints.all().size() > 1) {
            executor.execute(finder);
        }
    }

    public Settings settings() {
        return settings;
    }

    Endpoints endpoints() {
        return endpoints;
    }

    public Executor executor() {
        return executor;
    }

    Login login() {
        return login;
    }

    boolean isClosed() {
        return closing.getCount() == 0;
    }

    public <Q, R, T> PendingCall<Q, R, T> call(Request<Q, R, T> request) {
        return call(request, Deadline.in(settings.timeLimit()));
    }

    public <Q, R, T> PendingCall<Q, R, T> call(Request<Q, R, T> request, Deadline deadline) {
        return begin(new PendingCall<>(this, login, request, deadline), request);
    }

    private <P extends PendingCall<?, ?, ?>> P begin(P call, Request<?, ?, ?> request) {
        if (isClosed()) {
            call.completeExceptionally(Failures.closed(request.name(), false));
        } else if (!request.limited()) {
            call.attempt();
        } else if (underWay.incrementAndGet() > settings.callsMax()) {
            underWay.decrementAndGet();
            call.completeExceptionally(new NotAppliedException(
                    request.name() + " did not happen: " + settings.callsMax()
                            + " calls are already in flight. Wait for some of them, or raise callsMax.",
                    null));
        } else {
            call.whenComplete((response, failure) -> underWay.decrementAndGet());
            call.attempt();
        }
        return call;
    }

    private CompletableFuture<String> authenticate(String user, String password) {
        AuthenticateRequest message = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        Request<AuthenticateRequest, AuthenticateResponse, String> request = Request.of(
                        AuthGrpc.getAuthenticateMethod(), message, Idempotency.READ, AuthenticateResponse::getToken)
                .unlimited();
        Deadline deadline = Deadline.in(settings.timeLimit());
        return begin(new PendingCall<>(this, anonymous, request, deadline), request)
                .exceptionally(failure -> {
                    if (String.valueOf(failure.getMessage()).contains(NO_ACCESS_CONTROL)) {
                        return Login.NO_TOKEN;
                    }
                    throw Failures.rethrown(failure);
                });
    }

    /** A read times out quickly on an unresponsive node; a wait or a non-repeatable write gets the whole deadline. */
    Deadline attemptDeadline(Request<?, ?, ?> request, Deadline deadline) {
        boolean usesFullDeadline = request.waits() || request.effect() == Idempotency.WRITE;
        return usesFullDeadline ? deadline : deadline.earlier(Deadline.in(settings.attemptLimit()));
    }

    Duration pause(int failures) {
        return settings.retries().pause(failures);
    }

    void later(Duration pause, Runnable task) {
        CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS, executor)
                .execute(task);
    }

    /** Waits until the deadline, unless the client is closed meanwhile. */
    boolean awaitClosing(Deadline deadline) throws InterruptedException {
        return closing.await(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    }

    void errorOf(Endpoint endpoint) {
        if (endpoints.isLeader(endpoint)) {
            finder.pollAgain();
        }
    }

    /** Starts no more calls or retries. */
    public void close() {
        closing.countDown();
        finder.close();
    }
}
