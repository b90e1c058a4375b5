package meridian.chaos.load;

import java.util.Optional;
import meridian.base.Bytes;
import meridian.testkit.KeyValueModel.Input;

/**
 * A client's request.
 *
 * @param number unique in the run
 */
record NumberedRequest(long number, Input request) {
    boolean mayWrite() {
        return !(request instanceof Input.Get);
    }

    boolean mayDelete() {
        return request instanceof Input.Delete;
    }

    /** The value that it writes, unique in the run. */
    Optional<Bytes> value() {
        return switch (request) {
            case Input.Get _, Input.Delete _ -> Optional.empty();
            case Input.Put put -> Optional.of(put.value());
            case Input.PutIfAbsent put -> Optional.of(put.value());
            case Input.CompareAndSet swap -> Optional.of(swap.value());
        };
    }

    /** Whether this request could have caused the change. */
    boolean explains(Change change) {
        return change.key().equals(request.key())
                && (change.isDelete() ? mayDelete() : value().equals(Optional.of(change.value())));
    }

    @Override
    public String toString() {
        return "#" + number + " " + request;
    }
}
