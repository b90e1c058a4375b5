package meridian.store.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.testkit.KeyValueModel;
import meridian.testkit.SeededRandomness;

/**
 * One client's request generator. Few keys, so that clients conflict, of three kinds: {@code s} for single-key calls,
 * which the simple model can check, {@code t} for multi-key transactions, {@code l} for keys with leases. Every put
 * carries its call's unique value, so that changes can be attributed.
 */
final class Workload {
    private static final int KEYS = 3;

    private final SeededRandomness randomness;
    private final List<Long> leases = new ArrayList<>();
    private long newest;
    private long older;
    private Bytes lastValue = Bytes.utf8("none yet");

    Workload(SeededRandomness randomness) {
        this.randomness = randomness;
    }

    void seen(long revision) {
        older = newest;
        newest = revision;
    }

    void granted(long lease) {
        leases.add(lease);
    }

    void renewed(long lease, boolean alive) {
        if (!alive) {
            leases.remove(lease);
        }
    }

    Optional<Long> lease() {
        return leases.isEmpty() ? Optional.empty() : Optional.of(randomness.pick(leases));
    }

    /** A revision from some time ago. */
    long oldRevision() {
        return older;
    }

    /** A single-key call, for both the model and the store. */
    record Single(KeyValueModel.Input request, Transaction transaction) {
        KeyValueModel.Output respond(Store.TransactionResult result) {
            return switch (request) {
                case KeyValueModel.Input.Get _ ->
                    new KeyValueModel.Output.Value(
                            ((Result.Read) result.results().getFirst())
                                    .keyValues().stream().map(KeyValue::value).findFirst());
                case KeyValueModel.Input.Put _ -> new KeyValueModel.Output.Changed(true);
                case KeyValueModel.Input.Delete _ ->
                    new KeyValueModel.Output.Changed(
                            ((Result.Delete) result.results().getFirst()).count() > 0);
                case KeyValueModel.Input.PutIfAbsent _, KeyValueModel.Input.CompareAndSet _ ->
                    new KeyValueModel.Output.Changed(result.succeeded());
            };
        }
    }

    Single single(Bytes value) {
        Bytes key = key("s");
        Operation put = Operation.Put.of(key, value);
        return switch (randomness.nextInt(6)) {
            case 0 -> new Single(new KeyValueModel.Input.Put(key, remembered(value)), Transaction.of(put));
            case 1 ->
                new Single(
                        new KeyValueModel.Input.Delete(key),
                        Transaction.of(new Operation.Delete(KeyRange.single(key), randomness.chance(0.5))));
            case 2 ->
                new Single(
                        new KeyValueModel.Input.PutIfAbsent(key, remembered(value)),
                        new Transaction(List.of(absent(key)), List.of(put), List.of(read(key))));
            case 3 ->
                new Single(
                        new KeyValueModel.Input.CompareAndSet(key, lastValue, value),
                        new Transaction(List.of(valueIs(key, lastValue)), List.of(put), List.of(read(key))));
            default -> new Single(new KeyValueModel.Input.Get(key), Transaction.of(read(key)));
        };
    }

    /** Compares some keys and writes others; at least one branch writes its unique value. */
    Transaction transaction(Bytes value) {
        Bytes read = key("t");
        List<Bytes> keys = keys("t");
        List<Operation> then = List.of(
                new Operation.Put(keys.get(0), value, 0, true, false, false),
                new Operation.Delete(KeyRange.single(keys.get(1)), true),
                read(read),
                Operation.Put.of(keys.get(2), value));
        List<Operation> otherwise = List.of(
                read(read),
                new Operation.Nested(new Transaction(
                        List.of(compare(read, Comparison.Target.VERSION, Comparison.Relation.LESS, 3)),
                        List.of(Operation.Put.of(read, value)),
                        List.of())));
        Comparison.Relation relation = randomness.chance(0.5) ? Comparison.Relation.GREATER : Comparison.Relation.EQUAL;
        return new Transaction(
                List.of(compare(read, Comparison.Target.MOD_REVISION, relation, older)), then, otherwise);
    }

    Transaction leasedPut(Bytes value) {
        Operation put = new Operation.Put(key("l"), value, lease().orElse(0L), false, false, false);
        return Transaction.of(put);
    }

    Transaction plainDelete() {
        return Transaction.of(new Operation.Delete(KeyRange.single(key("l")), false));
    }

    RangeQuery range() {
        return RangeQuery.of(randomness.chance(0.5) ? KeyRange.ALL : KeyRange.prefix(Bytes.utf8("t")));
    }

    RangeQuery past() {
        return range().at(older).asSerializable();
    }

    private Bytes key(String kind) {
        return randomness.pick(keys(kind));
    }

    private static List<Bytes> keys(String kind) {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            keys.add(Bytes.utf8(kind + i));
        }
        return keys;
    }

    private Bytes remembered(Bytes value) {
        lastValue = value;
        return value;
    }

    private static Operation read(Bytes key) {
        return new Operation.Read(RangeQuery.of(KeyRange.single(key)));
    }

    private static Comparison absent(Bytes key) {
        return compare(key, Comparison.Target.VERSION, Comparison.Relation.EQUAL, 0);
    }

    private static Comparison valueIs(Bytes key, Bytes value) {
        return new Comparison(KeyRange.single(key), Comparison.Target.VALUE, Comparison.Relation.EQUAL, 0, value);
    }

    private static Comparison compare(Bytes key, Comparison.Target target, Comparison.Relation relation, long number) {
        return new Comparison(KeyRange.single(key), target, relation, number, Bytes.EMPTY);
    }
}
