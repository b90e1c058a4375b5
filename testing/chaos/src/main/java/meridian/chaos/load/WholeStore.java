package meridian.chaos.load;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.testkit.KeyValueModel;
import meridian.testkit.KeyValueModel.Output;
import meridian.testkit.Model;

/** Model of all keys, for the replay in revision order. Absent keys have no entry. */
final class WholeStore implements Model<Map<Bytes, Bytes>, NumberedRequest, Output> {
    private final KeyValueModel oneKey = new KeyValueModel();

    @Override
    public Map<Bytes, Bytes> initial() {
        return Map.of();
    }

    @Override
    public Next<Map<Bytes, Bytes>, Output> next(Map<Bytes, Bytes> state, NumberedRequest question) {
        Bytes key = question.request().key();
        Optional<Bytes> before = Optional.ofNullable(state.get(key));
        Next<Optional<Bytes>, Output> next = oneKey.next(before, question.request());
        if (next.state().equals(before)) {
            return new Next<>(state, next.output());
        }
        Map<Bytes, Bytes> after = new HashMap<>(state);
        after.remove(key);
        next.state().ifPresent(value -> after.put(key, value));
        return new Next<>(Map.copyOf(after), next.output());
    }

    /** Model of a single key, for the search. */
    static final class OneKey implements Model<Optional<Bytes>, NumberedRequest, Output> {
        private final KeyValueModel model = new KeyValueModel();

        @Override
        public Optional<Bytes> initial() {
            return model.initial();
        }

        @Override
        public Next<Optional<Bytes>, Output> next(Optional<Bytes> state, NumberedRequest question) {
            return model.next(state, question.request());
        }
    }
}
