package meridian.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.client.internal.Calls;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.Request;
import meridian.protocol.ChangeNumberRequest;
import meridian.protocol.ChangeNumberResponse;
import meridian.protocol.CoordinationGrpc;

/**
 * A distributed atomic long, initially 0. Each change is atomic; one that fails with {@link OutcomeUnknownException}
 * may have been applied, so read before you add again.
 */
public final class SharedLong {
    private final Bytes name;
    private final Calls calls;

    SharedLong(Bytes name, Calls calls) {
        this.name = name;
        this.calls = calls;
    }

    /** Returns the key that it is stored in. */
    public Bytes name() {
        return name;
    }

    /** Returns the current value. */
    public long get() {
        return change(it -> it, Idempotency.READ, ChangeNumberResponse::getAfter)
                .now();
    }

    /** Sets the value, and returns the previous one. */
    public long getAndSet(long value) {
        return change(it -> it.setSet(value), Idempotency.WRITE, ChangeNumberResponse::getBefore)
                .now();
    }

    /** Sets the value. */
    public void set(long value) {
        getAndSet(value);
    }

    /** Adds, and returns the new value. */
    public long addAndGet(long delta) {
        return adding(delta, ChangeNumberResponse::getAfter).now();
    }

    /** Adds, and returns the previous value. */
    public long getAndAdd(long delta) {
        return adding(delta, ChangeNumberResponse::getBefore).now();
    }

    /** Adds 1, and returns the new value. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** Runs {@link #addAndGet} asynchronously. */
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return adding(delta, ChangeNumberResponse::getAfter);
    }

    /** Sets the value if it is the expected one. False otherwise. */
    public boolean compareAndSet(long expected, long update) {
        return change(
                        it -> it.setCompareAndSet(ChangeNumberRequest.CompareAndSet.newBuilder()
                                .setExpected(expected)
                                .setUpdate(update)),
                        Idempotency.WRITE,
                        response -> response.getBefore() == expected)
                .now();
    }

    private PendingCall<ChangeNumberRequest, ChangeNumberResponse, Long> adding(
            long delta, Function<ChangeNumberResponse, Long> response) {
        return change(it -> it.setAdd(delta), Idempotency.WRITE, response);
    }

    private <T> PendingCall<ChangeNumberRequest, ChangeNumberResponse, T> change(
            Function<ChangeNumberRequest.Builder, ChangeNumberRequest.Builder> change,
            Idempotency effect,
            Function<ChangeNumberResponse, T> response) {
        ChangeNumberRequest message = change.apply(
                        ChangeNumberRequest.newBuilder().setName(name.wire()))
                .build();
        return calls.call(Request.of(CoordinationGrpc.getChangeNumberMethod(), message, effect, response));
    }
}
