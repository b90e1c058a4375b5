package meridian.client.internal;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.client.Settings;
import meridian.client.internal.Attempt.Completion;

/**
 * Polls the nodes for the leader periodically, and immediately when the leader fails. If several claim to lead, the
 * latest term wins. A node that follows that leader counts as healthy again, even after a recent failure.
 */
final class LeaderFinder implements Runnable {
    private final Endpoints endpoints;
    private final Settings settings;
    private final Login login;
    private final Semaphore reasons = new Semaphore(0);
    private volatile boolean closed;

    LeaderFinder(Endpoints endpoints, Settings settings, Login login) {
        this.endpoints = endpoints;
        this.settings = settings;
        this.login = login;
    }

    void pollAgain() {
        reasons.release();
    }

    void close() {
        closed = true;
        reasons.release();
    }

    @Override
    public void run() {
        try {
            while (!closed) {
                Duration pause = poll() ? settings.leaderCheckInterval() : settings.nodeRestMin();
                reasons.drainPermits();
                reasons.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** @param response the node's status */
    private record Response(Endpoint endpoint, StatusResponse response) {}

    private boolean poll() {
        List<CompletableFuture<Optional<Response>>> questions =
                endpoints.all().stream().map(this::request).toList();
        List<Response> responses = questions.stream()
                .map(CompletableFuture::join)
                .flatMap(Optional::stream)
                .toList();
        responses.forEach(it -> it.endpoint().isMember(it.response().getHeader().getMemberId()));
        Optional<Response> latest = responses.stream()
                .filter(it -> it.response().getLeader() != 0)
                .max(Comparator.comparingLong(it -> it.response().getRaftTerm()));
        endpoints.isLedBy(latest.map(it -> it.response().getLeader()).orElse(0L));
        latest.ifPresent(newest -> responses.stream()
                .filter(it -> it.response().getLeader() == newest.response().getLeader())
                .forEach(it -> it.endpoint().responded()));
        return latest.isPresent();
    }

    private CompletableFuture<Optional<Response>> request(Endpoint endpoint) {
        return login.token()
                .thenCompose(token -> Attempt.start(
                                endpoint.channel(),
                                MaintenanceGrpc.getStatusMethod(),
                                Headers.of(token, false),
                                StatusRequest.getDefaultInstance(),
                                Deadline.in(settings.attemptLimit()))
                        .ending())
                .handle((ending, error) ->
                        ending instanceof Completion.Responded<StatusResponse>(StatusResponse response)
                                ? Optional.of(new Response(endpoint, response))
                                : Optional.empty());
    }
}
