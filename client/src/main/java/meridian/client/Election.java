package meridian.client;

import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.client.internal.AcquireStrategy;
import meridian.client.internal.Calls;
import meridian.client.internal.Deadline;
import meridian.client.internal.Failures;
import meridian.client.internal.Idempotency;
import meridian.client.internal.Request;
import meridian.client.internal.Tasks;

/**
 * Candidates, of whom one leads. Who came first does, until it resigns or its session ends.
 *
 * <pre>{@code
 * try (Leadership leadership = client.election("scheduler").campaign("node-a")) {
 *     leadership.onLost(reason -> stop());
 *     …
 * }
 * }</pre>
 */
public final class Election {
    private final Bytes name;
    private final Calls calls;
    private final Function<Bytes, AcquireStrategy> entrance;

    /** @param entrance creates the strategy to campaign with a value */
    Election(Bytes name, Calls calls, Function<Bytes, AcquireStrategy> entrance) {
        this.name = name;
        this.calls = calls;
        this.entrance = entrance;
    }

    /** Returns the election's name. */
    public Bytes name() {
        return name;
    }

    /**
     * Waits until this candidate leads. An interrupt cancels the wait and the candidacy.
     *
     * @param value published to observers, such as the leader's address
     */
    public Leadership campaign(Bytes value) throws InterruptedException {
        return campaign(value, Deadline.none())
                .orElseThrow(() -> new IllegalStateException("an unbounded wait timed out"));
    }

    /** Calls {@link #campaign(Bytes)} with the value in UTF-8. */
    public Leadership campaign(String value) throws InterruptedException {
        return campaign(Bytes.utf8(value));
    }

    /** Campaigns like {@link #campaign(Bytes)}. The result is empty if the timeout expires first. */
    public Optional<Leadership> campaign(Bytes value, Duration timeout) throws InterruptedException {
        return campaign(value, Deadline.in(timeout));
    }

    /** Runs {@link #campaign(Bytes)} asynchronously. Canceling the future withdraws the candidacy. */
    public CompletableFuture<Leadership> campaignAsync(Bytes value) {
        return Tasks.start(
                calls.executor(), () -> campaign(value, Deadline.none()).orElseThrow(), Leadership::close);
    }

    private Optional<Leadership> campaign(Bytes value, Deadline deadline) throws InterruptedException {
        return entrance.apply(value).enter(null, deadline).map(it -> new Leadership(calls, name, it));
    }

    /** Returns the current leader's key and value. */
    public Optional<KeyValue> leader() {
        LeaderRequest message = LeaderRequest.newBuilder().setName(name.wire()).build();
        try {
            return Optional.of(calls.call(Request.of(
                            ElectionGrpc.getLeaderMethod(),
                            message,
                            Idempotency.READ,
                            (LeaderResponse response) -> KeyValue.of(response.getKv())))
                    .now());
        } catch (InvalidRequestException e) {
            if (Failures.isNoLeader(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Calls the listener with each leader and each proclaimed value from now on, in order, on its own thread. Rapid
     * changes may be skipped, but not the last one.
     */
    public Observation observe(Consumer<KeyValue> listener) {
        Observation observation = new Observation(calls, name);
        calls.executor().execute(() -> observation.report(listener));
        return observation;
    }
}
