package meridian.client;

import java.util.Optional;
import java.util.function.Function;
import meridian.client.internal.Calls;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.Request;
import meridian.protocol.ChangeReferenceRequest;
import meridian.protocol.ChangeReferenceResponse;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.Value;

/** A distributed atomic reference, initially empty. Each change is atomic. */
public final class SharedReference {
    private static final Value NONE = Value.getDefaultInstance();

    private final Bytes name;
    private final Calls calls;

    SharedReference(Bytes name, Calls calls) {
        this.name = name;
        this.calls = calls;
    }

    /** Returns the key that it is stored in. */
    public Bytes name() {
        return name;
    }

    /** Returns the current value. */
    public Optional<Bytes> get() {
        return change(it -> it, Idempotency.READ, response -> value(response.getAfter()))
                .now();
    }

    /** Sets the value, and returns the previous one. */
    public Optional<Bytes> set(Bytes value) {
        return setting(wire(value)).now();
    }

    /** Clears the value, and returns the previous one. */
    public Optional<Bytes> clear() {
        return setting(NONE).now();
    }

    /** Sets the value if there is none. False otherwise. */
    public boolean setIfAbsent(Bytes value) {
        return swapping(NONE, wire(value)).now();
    }

    /** Sets the value if it is the expected one. False otherwise. */
    public boolean compareAndSet(Bytes expected, Bytes update) {
        return swapping(wire(expected), wire(update)).now();
    }

    /** Clears the value if it is the expected one. False otherwise. */
    public boolean clearIf(Bytes expected) {
        return swapping(wire(expected), NONE).now();
    }

    private PendingCall<ChangeReferenceRequest, ChangeReferenceResponse, Optional<Bytes>> setting(Value value) {
        return change(it -> it.setSet(value), Idempotency.WRITE, response -> value(response.getBefore()));
    }

    private PendingCall<ChangeReferenceRequest, ChangeReferenceResponse, Boolean> swapping(
            Value expected, Value update) {
        return change(
                it -> it.setCompareAndSet(ChangeReferenceRequest.CompareAndSet.newBuilder()
                        .setExpected(expected)
                        .setUpdate(update)),
                Idempotency.WRITE,
                response -> value(response.getBefore()).equals(value(expected)));
    }

    private <T> PendingCall<ChangeReferenceRequest, ChangeReferenceResponse, T> change(
            Function<ChangeReferenceRequest.Builder, ChangeReferenceRequest.Builder> change,
            Idempotency effect,
            Function<ChangeReferenceResponse, T> response) {
        ChangeReferenceRequest message = change.apply(
                        ChangeReferenceRequest.newBuilder().setName(name.wire()))
                .build();
        return calls.call(Request.of(CoordinationGrpc.getChangeReferenceMethod(), message, effect, response));
    }

    private static Value wire(Bytes value) {
        return Value.newBuilder().setBytes(value.wire()).build();
    }

    private static Optional<Bytes> value(Value wire) {
        return wire.hasBytes() ? Optional.of(Bytes.of(wire.getBytes())) : Optional.empty();
    }
}
