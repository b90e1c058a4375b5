package meridian.client;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.client.internal.Calls;
import meridian.client.internal.Deadline;
import meridian.client.internal.Failures;
import meridian.client.internal.Idempotency;
import meridian.client.internal.Request;
import meridian.client.internal.Tasks;
import meridian.protocol.AwaitBarrierRequest;
import meridian.protocol.AwaitBarrierResponse;
import meridian.protocol.CoordinationGrpc;

/**
 * A distributed cyclic barrier: each party waits until all have arrived. Then the next round begins. All users of a
 * name must give the same number of parties.
 */
public final class SharedBarrier {
    private final Bytes name;
    private final int parties;
    private final Calls calls;
    private final Supplier<Session> sessions;

    /** @param sessions opens a new one each time: a party is a session */
    SharedBarrier(Bytes name, int parties, Calls calls, Supplier<Session> sessions) {
        this.name = name;
        this.parties = parties;
        this.calls = calls;
        this.sessions = sessions;
    }

    /** Returns the barrier's name. */
    public Bytes name() {
        return name;
    }

    /** Returns the number of parties. */
    public int parties() {
        return parties;
    }

    /**
     * Waits for the other parties, and returns how many had arrived before. An interrupt cancels the wait; this party
     * is then not counted, unless its round was already full.
     */
    public int await() throws InterruptedException {
        return await(Deadline.none()).orElseThrow(() -> new IllegalStateException("an unbounded wait timed out"));
    }

    /** Waits like {@link #await()}. If the timeout expires first, the result is empty and this party is not counted. */
    public OptionalInt await(Duration timeout) throws InterruptedException {
        return await(Deadline.in(timeout));
    }

    /** Runs {@link #await()} asynchronously. Canceling the future cancels the wait. */
    public CompletableFuture<Integer> awaitAsync() {
        return Tasks.start(calls.executor(), this::await, arrival -> {});
    }

    /** Safe to retry: the session keeps its position, or learns that it has passed. */
    private OptionalInt await(Deadline deadline) throws InterruptedException {
        Session session = sessions.get();
        try {
            Duration timeout = Duration.ofNanos(Math.max(0, deadline.remainingNanos()));
            AwaitBarrierRequest message = AwaitBarrierRequest.newBuilder()
                    .setName(name.wire())
                    .setSession(session.lease().id())
                    .setParties(parties)
                    .setPatienceMillis(timeout.toMillis())
                    .build();
            Request<AwaitBarrierRequest, AwaitBarrierResponse, OptionalInt> request = Request.of(
                            CoordinationGrpc.getAwaitBarrierMethod(),
                            message,
                            Idempotency.REPEATABLE,
                            SharedBarrier::passed)
                    .waiting();
            Deadline last = Deadline.in(timeout.plus(calls.settings().timeLimit()));
            return session.whileAlive(calls.call(request, last)).awaitResponse();
        } catch (InvalidRequestException e) {
            throw Failures.lostIfSo(e, session);
        } finally {
            session.end(Deadline.in(session.lease().timeToLive()));
        }
    }

    private static OptionalInt passed(AwaitBarrierResponse response) {
        return response.getPassed() ? OptionalInt.of(response.getArrival()) : OptionalInt.empty();
    }
}
