package meridian.store;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;

/**
 * The outcome of a store request. None of these is an exception: a reply shows whether the request was applied, and
 * whether a retry is safe.
 *
 * @param <T> the result type on success
 */
public sealed interface Reply<T> {
    /** The request has succeeded. A write is then on the disks of a majority. */
    record Done<T>(T value, Header header) implements Reply<T> {}

    /** The store rejected the request and changed nothing. */
    record Refused<T>(StoreError error) implements Reply<T> {}

    /** The request was not applied and never will be, so it is safe to retry. */
    record NotApplied<T>(Refusal refusal, String message) implements Reply<T> {}

    /** The request may have been applied, or may still be. */
    record Unknown<T>(String message) implements Reply<T> {}

    /** @param revision the revision of the state that was read; for a write, the write's own */
    record Header(long revision, long term) {
        /** The header of a reply that needed no state. */
        public static final Header NONE = new Header(0, 0);
    }

    static <T> Reply<T> notApplied(Refusal refusal, String message) {
        return new NotApplied<>(refusal, message);
    }

    static <T> Reply<T> unknown(String message) {
        return new Unknown<>(message);
    }

    /** Computes the result only if there is no refusal. */
    static <T> Reply<T> unless(Optional<StoreError> refusal, Supplier<Reply<T>> result) {
        return refusal.isPresent() ? new Refused<>(refusal.get()) : result.get();
    }

    static <T> Reply<T> of(Outcome<T> outcome, Header header) {
        return switch (outcome) {
            case Outcome.Applied<T>(T value) -> new Done<>(value, header);
            case Outcome.NotApplied<T>(Refusal refusal, String message) -> new NotApplied<>(refusal, message);
            case Outcome.Unknown<T>(String message) -> new Unknown<>(message);
        };
    }

    default <R> Reply<R> map(Function<? super T, ? extends R> function) {
        return switch (this) {
            case Done<T>(T value, Header header) -> new Done<>(function.apply(value), header);
            case Refused<T>(StoreError error) -> new Refused<>(error);
            case NotApplied<T>(Refusal refusal, String message) -> new NotApplied<>(refusal, message);
            case Unknown<T>(String message) -> new Unknown<>(message);
        };
    }

    /** Returns the same failure with another result type. It throws for a successful reply. */
    default <R> Reply<R> failure() {
        return map(done -> {
            throw new IllegalStateException("it was done: " + done);
        });
    }
}
