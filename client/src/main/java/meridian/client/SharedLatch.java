package meridian.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.client.internal.Calls;
import meridian.client.internal.Deadline;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.Request;
import meridian.protocol.AwaitLatchRequest;
import meridian.protocol.AwaitLatchResponse;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.CountDownLatchRequest;
import meridian.protocol.GetLatchRequest;
import meridian.protocol.LatchResponse;
import meridian.protocol.SetLatchRequest;
import meridian.protocol.SetLatchResponse;

/** A distributed countdown latch. At 0 it can be set again. */
public final class SharedLatch {
    private final Bytes name;
    private final Calls calls;

    SharedLatch(Bytes name, Calls calls) {
        this.name = name;
        this.calls = calls;
    }

    /** Returns the latch's name. */
    public Bytes name() {
        return name;
    }

    /** Sets the count if it is 0. False otherwise. */
    public boolean trySetCount(int count) {
        SetLatchRequest message = SetLatchRequest.newBuilder()
                .setName(name.wire())
                .setCount(count)
                .build();
        return calls.call(Request.of(
                        CoordinationGrpc.getSetLatchMethod(), message, Idempotency.WRITE, SetLatchResponse::getSet))
                .now();
    }

    /** Decrements the count unless it is 0. Returns the new count. */
    public int countDown() {
        return countingDown().now();
    }

    /** Runs {@link #countDown} asynchronously. */
    public CompletableFuture<Integer> countDownAsync() {
        return countingDown();
    }

    private PendingCall<CountDownLatchRequest, LatchResponse, Integer> countingDown() {
        CountDownLatchRequest message =
                CountDownLatchRequest.newBuilder().setName(name.wire()).build();
        return calls.call(Request.of(
                CoordinationGrpc.getCountDownLatchMethod(), message, Idempotency.WRITE, LatchResponse::getCount));
    }

    /** Returns the current count. */
    public int count() {
        GetLatchRequest message =
                GetLatchRequest.newBuilder().setName(name.wire()).build();
        return calls.call(Request.of(
                        CoordinationGrpc.getGetLatchMethod(), message, Idempotency.READ, LatchResponse::getCount))
                .now();
    }

    /** Waits until the count is 0. */
    public void await() throws InterruptedException {
        awaiting(Deadline.none()).awaitResponse();
    }

    /** Waits like {@link #await()}, and returns false if the timeout expires first. */
    public boolean await(Duration timeout) throws InterruptedException {
        return awaiting(Deadline.in(timeout)).awaitResponse();
    }

    /** Returns a future that completes with true when the count is 0. */
    public CompletableFuture<Boolean> awaitAsync() {
        return awaiting(Deadline.none());
    }

    /** Waiting changes nothing, so it can be retried on another node. */
    private PendingCall<AwaitLatchRequest, AwaitLatchResponse, Boolean> awaiting(Deadline deadline) {
        Duration timeout = Duration.ofNanos(Math.max(0, deadline.remainingNanos()));
        AwaitLatchRequest message = AwaitLatchRequest.newBuilder()
                .setName(name.wire())
                .setPatienceMillis(timeout.toMillis())
                .build();
        Request<AwaitLatchRequest, AwaitLatchResponse, Boolean> request = Request.of(
                        CoordinationGrpc.getAwaitLatchMethod(), message, Idempotency.READ, AwaitLatchResponse::getOpen)
                .waiting();
        return calls.call(request, Deadline.in(timeout.plus(calls.settings().timeLimit())));
    }
}
