package meridian.testkit;

import java.util.Optional;
import meridian.base.Bytes;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/** One key of a key-value store; histories of many keys are split by {@link Input#key}. */
public final class KeyValueModel implements Model<Optional<Bytes>, Input, Output> {
    /** A key-value request. */
    public sealed interface Input {
        Bytes key();

        record Get(Bytes key) implements Input {}

        record Put(Bytes key, Bytes value) implements Input {}

        record Delete(Bytes key) implements Input {}

        record PutIfAbsent(Bytes key, Bytes value) implements Input {}

        record CompareAndSet(Bytes key, Bytes expected, Bytes value) implements Input {}
    }

    /** A key-value response. */
    public sealed interface Output {
        record Value(Optional<Bytes> value) implements Output {}

        /** Whether anything changed. */
        record Changed(boolean changed) implements Output {}
    }

    @Override
    public Optional<Bytes> initial() {
        return Optional.empty();
    }

    @Override
    public Next<Optional<Bytes>, Output> next(Optional<Bytes> state, Input request) {
        return switch (request) {
            case Input.Get _ -> new Next<>(state, new Output.Value(state));
            case Input.Put put -> write(Optional.of(put.value()), true, state);
            case Input.Delete _ -> write(Optional.empty(), state.isPresent(), state);
            case Input.PutIfAbsent put -> write(Optional.of(put.value()), state.isEmpty(), state);
            case Input.CompareAndSet swap ->
                write(Optional.of(swap.value()), state.equals(Optional.of(swap.expected())), state);
        };
    }

    private static Next<Optional<Bytes>, Output> write(
            Optional<Bytes> written, boolean changes, Optional<Bytes> state) {
        return new Next<>(changes ? written : state, new Output.Changed(changes));
    }
}
