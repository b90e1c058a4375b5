package meridian.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * A conditional change of keys at one revision. If all comparisons hold, the steps of {@code then} are executed, else those of {@code
 * otherwise}.
 */
public record Transaction(List<Comparison> comparisons, List<Operation> then, List<Operation> otherwise) {
    public static final Transaction EMPTY = new Transaction(List.of(), List.of(), List.of());

    public Transaction {
        comparisons = List.copyOf(comparisons);
        then = List.copyOf(then);
        otherwise = List.copyOf(otherwise);
    }

    public static Transaction of(Operation operation) {
        return new Transaction(List.of(), List.of(operation), List.of());
    }

    public List<Operation> branch(boolean succeeded) {
        return succeeded ? then : otherwise;
    }

    /** Returns this transaction and all nested ones, in preorder. */
    public List<Transaction> tree() {
        List<Transaction> all = new ArrayList<>(List.of(this));
        forEachStep(step -> {
            if (step instanceof Operation.Nested(Transaction nested)) {
                all.add(nested);
            }
        });
        return all;
    }

    /** Visits the steps of all branches, including nested ones, in preorder. */
    public void forEachStep(Consumer<Operation> action) {
        for (List<Operation> steps : List.of(then, otherwise)) {
            for (Operation step : steps) {
                action.accept(step);
                if (step instanceof Operation.Nested(Transaction nested)) {
                    nested.forEachStep(action);
                }
            }
        }
    }

    /** Returns the same transaction on other keys. */
    public Transaction map(UnaryOperator<Bytes> keys, UnaryOperator<KeyRange> ranges) {
        UnaryOperator<Operation> steps = step -> switch (step) {
            case Operation.Put put ->
                new Operation.Put(
                        keys.apply(put.key()),
                        put.value(),
                        put.lease(),
                        put.withPrevious(),
                        put.keepValue(),
                        put.keepLease());
            case Operation.Delete(KeyRange range, boolean withPrevious) ->
                new Operation.Delete(ranges.apply(range), withPrevious);
            case Operation.Read(RangeQuery query) -> new Operation.Read(query.over(ranges.apply(query.range())));
            case Operation.Nested(Transaction nested) -> new Operation.Nested(nested.map(keys, ranges));
        };
        return new Transaction(
                comparisons.stream()
                        .map(each -> new Comparison(
                                ranges.apply(each.range()),
                                each.target(),
                                each.relation(),
                                each.number(),
                                each.value()))
                        .toList(),
                then.stream().map(steps).toList(),
                otherwise.stream().map(steps).toList());
    }

    /** Returns whether a branch, taken or not, writes such a key. */
    boolean anyPut(Predicate<Bytes> test) {
        return anyStep(step -> switch (step) {
            case Operation.Put put -> test.test(put.key());
            case Operation.Nested(Transaction nested) -> nested.anyPut(test);
            case Operation.Delete _, Operation.Read _ -> false;
        });
    }

    boolean anyRange(Predicate<KeyRange> test) {
        for (Comparison comparison : comparisons) {
            if (test.test(comparison.range())) {
                return true;
            }
        }
        return anyStep(step -> switch (step) {
            case Operation.Put _ -> false;
            case Operation.Delete delete -> test.test(delete.range());
            case Operation.Read(RangeQuery query) -> test.test(query.range());
            case Operation.Nested(Transaction nested) -> nested.anyRange(test);
        });
    }

    private boolean anyStep(Predicate<Operation> test) {
        for (int i = 0; i < then.size() + otherwise.size(); i++) {
            if (test.test(i < then.size() ? then.get(i) : otherwise.get(i - then.size()))) {
                return true;
            }
        }
        return false;
    }
}
