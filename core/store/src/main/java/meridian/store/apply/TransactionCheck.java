package meridian.store.apply;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Operation;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.watch.KeyRanges;

/**
 * State-independent transaction validation. Alternative branches may write the same key; steps that all run may not,
 * and none may put a key that another deletes.
 */
public final class TransactionCheck {
    private TreeSet<Bytes> puts = new TreeSet<>();
    private KeyRanges deletes = new KeyRanges();

    private TransactionCheck() {}

    /** The reason why the transaction is invalid in any state. */
    public static Optional<StoreError> refusal(Transaction transaction) {
        if (hasEmptyKey(transaction)) {
            return Optional.of(new StoreError.EmptyKey());
        }
        boolean clean = writesNothingTwice(transaction.then()) && writesNothingTwice(transaction.otherwise());
        return clean ? Optional.empty() : Optional.of(new StoreError.DuplicateKey());
    }

    /** Upper bound on the bytes that the transaction writes, including overhead; 0 if no branch puts anything. */
    public static long putBytes(Transaction transaction) {
        return Math.max(putBytes(transaction.then()), putBytes(transaction.otherwise()));
    }

    private static long putBytes(List<Operation> steps) {
        long sum = 0;
        for (Operation step : steps) {
            sum += switch (step) {
                case Operation.Put put -> State.sizeOf(put.key(), put.value());
                case Operation.Nested(Transaction nested) -> putBytes(nested);
                case Operation.Delete _, Operation.Read _ -> 0;
            };
        }
        return sum;
    }

    private static boolean writesNothingTwice(List<Operation> steps) {
        boolean trivial = steps.isEmpty() || (steps.size() == 1 && !(steps.getFirst() instanceof Operation.Nested));
        return trivial || of(steps).isPresent();
    }

    private static boolean hasEmptyKey(Transaction transaction) {
        return anyEmpty(transaction.then()) || anyEmpty(transaction.otherwise());
    }

    private static boolean anyEmpty(List<Operation> steps) {
        for (Operation step : steps) {
            boolean empty = switch (step) {
                case Operation.Put put -> put.key().isEmpty();
                case Operation.Nested(Transaction nested) -> hasEmptyKey(nested);
                case Operation.Delete _, Operation.Read _ -> false;
            };
            if (empty) {
                return true;
            }
        }
        return false;
    }

    /** The steps' write set; empty if they write a key twice. */
    private static Optional<TransactionCheck> of(List<Operation> steps) {
        TransactionCheck check = new TransactionCheck();
        for (Operation step : steps) {
            if (step instanceof Operation.Delete(KeyRange range, boolean _)) {
                check.deletes.add(range);
            }
        }
        return check.addNested(steps) && check.addPuts(steps) ? Optional.of(check) : Optional.empty();
    }

    private boolean addNested(List<Operation> steps) {
        for (Operation step : steps) {
            if (step instanceof Operation.Nested(Transaction nested) && !addBranches(nested)) {
                return false;
            }
        }
        return true;
    }

    private boolean addBranches(Transaction nested) {
        Optional<TransactionCheck> then = of(nested.then());
        Optional<TransactionCheck> otherwise = of(nested.otherwise());
        if (then.isEmpty() || otherwise.isEmpty()) {
            return false;
        }
        TransactionCheck either = then.get().merge(otherwise.get());
        if (deletes.containsAny(either.puts) || !Collections.disjoint(puts, either.puts)) {
            return false;
        }
        TransactionCheck all = merge(either);
        puts = all.puts;
        deletes = all.deletes;
        return true;
    }

    /** Merges the smaller set into the larger, so that no write is moved often, however deeply it is nested. */
    private TransactionCheck merge(TransactionCheck other) {
        TransactionCheck more = size() >= other.size() ? this : other;
        TransactionCheck fewer = more == this ? other : this;
        more.puts.addAll(fewer.puts);
        more.deletes.addAll(fewer.deletes);
        return more;
    }

    private int size() {
        return puts.size() + deletes.size();
    }

    private boolean addPuts(List<Operation> steps) {
        for (Operation step : steps) {
            if (step instanceof Operation.Put put && (deletes.contains(put.key()) || !puts.add(put.key()))) {
                return false;
            }
        }
        return true;
    }
}
