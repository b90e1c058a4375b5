package meridian.base;

import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The outcome of a write. There is no fourth case, and none is an exception: an outcome shows whether a retry is safe.
 */
public sealed interface Outcome<T> {
    /** The write was applied, and is on the disks of a majority. */
    record Applied<T>(T value) implements Outcome<T> {}

    /** The write was not applied and never will be, so it is safe to retry. */
    record NotApplied<T>(Refusal refusal, String message) implements Outcome<T> {}

    /** It may have been applied, or may still be: retry only with the same request id. */
    record Unknown<T>(String message) implements Outcome<T> {}

    /** The reason why a write was not applied. */
    enum Refusal {
        /** The group has no reachable leader. */
        NO_LEADER,
        /** The contacted node is no longer the leader. */
        LEADER_CHANGED,
        /** A queue is at its limit. */
        OVERLOADED,
        /** The write is larger than a log entry may be. */
        TOO_LARGE,
        /** The write's session is unknown or expired: open a new one. */
        SESSION_EXPIRED,
        /** The node is stopping. */
        STOPPED,
        /** The request is invalid in the current state: a retry will not help. */
        INVALID,
        /** Another request of the same client came in between: a retry helps. */
        OVERTAKEN
    }

    static <T> Outcome<T> applied(T value) {
        return new Applied<>(value);
    }

    static <T> Outcome<T> notApplied(Refusal refusal, String message) {
        return new NotApplied<>(refusal, message);
    }

    static <T> Outcome<T> unknown(String message) {
        return new Unknown<>(message);
    }

    default ByteWriter write(ByteWriter out, BiConsumer<ByteWriter, T> value) {
        switch (this) {
            case Applied<T>(T applied) -> value.accept(out.u8(0), applied);
            case NotApplied<T>(Refusal refusal, String message) ->
                out.u8(1).text(refusal.name()).text(message);
            case Unknown<T>(String message) -> out.u8(2).text(message);
        }
        return out;
    }

    static <T> Outcome<T> read(ByteReader in, Function<ByteReader, T> value) {
        return switch (in.u8()) {
            case 0 -> applied(value.apply(in));
            case 1 -> notApplied(Refusal.valueOf(in.text()), in.text());
            default -> unknown(in.text());
        };
    }

    default <R> Outcome<R> map(Function<? super T, ? extends R> function) {
        return switch (this) {
            case Applied<T>(T value) -> new Applied<>(function.apply(value));
            case NotApplied<T>(Refusal refusal, String message) -> new NotApplied<>(refusal, message);
            case Unknown<T>(String message) -> new Unknown<>(message);
        };
    }
}
