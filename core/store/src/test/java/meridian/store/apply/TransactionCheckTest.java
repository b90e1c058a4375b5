package meridian.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Operation;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TransactionCheckTest {
    private static final int TRANSACTIONS = 3_000;
    private static final int MANY = 300_000;

    @Test
    void it_refuses_the_same_transactions_as_a_pairwise_check() {
        Seeds.forEach(Seeds.of(3), seed -> {
            SeededRandomness randomness = new SeededRandomness(seed);
            int refused = 0;
            for (int i = 0; i < TRANSACTIONS; i++) {
                Transaction transaction = transaction(randomness, 0);
                boolean clean = Pairs.of(transaction.then()).isPresent()
                        && Pairs.of(transaction.otherwise()).isPresent();
                assertThat(TransactionCheck.refusal(transaction).isEmpty())
                        .as("%s", transaction)
                        .isEqualTo(clean);
                refused += clean ? 0 : 1;
            }
            assertThat(refused).isBetween(TRANSACTIONS / 10, TRANSACTIONS * 9 / 10);
        });
    }

    private static Transaction transaction(SeededRandomness randomness, int depth) {
        return new Transaction(List.of(), steps(randomness, depth), steps(randomness, depth));
    }

    private static List<Operation> steps(SeededRandomness randomness, int depth) {
        List<Operation> steps = new ArrayList<>();
        for (long left = randomness.between(0, 3); left > 0; left--) {
            Bytes key = key(randomness);
            if (depth < 3 && randomness.chance(0.4)) {
                steps.add(new Operation.Nested(transaction(randomness, depth + 1)));
            } else if (randomness.chance(0.4)) {
                Bytes end = randomness.chance(0.1) ? Bytes.EMPTY : key(randomness);
                KeyRange range = randomness.chance(0.5) ? KeyRange.single(key) : new KeyRange(key, end);
                steps.add(new Operation.Delete(range, false));
            } else {
                steps.add(Operation.Put.of(key, Bytes.EMPTY));
            }
        }
        return steps;
    }

    private static Bytes key(SeededRandomness randomness) {
        return Bytes.utf8("key" + randomness.between(10, 40));
    }

    /** With a step for each pair of writes this would take hours. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void a_very_large_transaction_is_checked_quickly() {
        List<Operation> deletes = IntStream.range(0, MANY)
                .<Operation>mapToObj(i -> new Operation.Delete(KeyRange.single(Bytes.utf8("a" + i)), false))
                .toList();
        List<Operation> puts = IntStream.range(0, MANY)
                .<Operation>mapToObj(i -> Operation.Put.of(Bytes.utf8("b" + i), Bytes.EMPTY))
                .toList();
        Operation below = new Operation.Nested(new Transaction(List.of(), puts, List.of()));
        List<Operation> all = new ArrayList<>(deletes);
        all.add(below);
        assertThat(TransactionCheck.refusal(new Transaction(List.of(), all, List.of())))
                .isEmpty();
        all.add(Operation.Put.of(Bytes.utf8("a7"), Bytes.EMPTY));
        assertThat(TransactionCheck.refusal(new Transaction(List.of(), all, List.of())))
                .contains(new StoreError.DuplicateKey());
    }

    /** The rule as etcd documents it: each put key is compared with all other writes. */
    private record Pairs(Set<Bytes> puts, List<KeyRange> deletes) {
        static Optional<Pairs> of(List<Operation> steps) {
            Pairs all = new Pairs(new HashSet<>(), new ArrayList<>());
            for (Operation step : steps) {
                if (step instanceof Operation.Delete(KeyRange range, boolean _)) {
                    all.deletes.add(range);
                }
            }
            boolean clean =
                    steps.stream().allMatch(all::addNested) && steps.stream().allMatch(all::addPut);
            return clean ? Optional.of(all) : Optional.empty();
        }

        private boolean addNested(Operation step) {
            if (!(step instanceof Operation.Nested(Transaction nested))) {
                return true;
            }
            Optional<Pairs> then = of(nested.then());
            Optional<Pairs> otherwise = of(nested.otherwise());
            if (then.isEmpty() || otherwise.isEmpty()) {
                return false;
            }
            Set<Bytes> either = new HashSet<>(then.get().puts);
            either.addAll(otherwise.get().puts);
            boolean clean = either.stream().allMatch(this::add);
            deletes.addAll(then.get().deletes);
            deletes.addAll(otherwise.get().deletes);
            return clean;
        }

        private boolean addPut(Operation step) {
            return !(step instanceof Operation.Put put) || add(put.key());
        }

        private boolean add(Bytes key) {
            return deletes.stream().noneMatch(range -> range.contains(key)) && puts.add(key);
        }
    }
}
