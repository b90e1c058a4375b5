package meridian.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.apply.TransactionCheck;
import meridian.store.log.TransactionCodec;

/** Validates requests without reading the state, so that invalid ones cost no log entry. The rules are etcd's. */
public record RequestCheck(StoreConfig.Requests limits) {
    public Optional<StoreError> refusal(Transaction transaction) {
        return tooDeep(transaction, 0)
                .or(() -> tooMany(transaction, limits.operationsMax()))
                .or(() -> tooManyInAll(transaction))
                .or(() -> emptyKey(transaction))
                .or(() -> TransactionCheck.refusal(transaction));
    }

    public Optional<StoreError> refusal(RangeQuery query) {
        return isKeyless(query.range()) ? Optional.of(new StoreError.EmptyKey()) : Optional.empty();
    }

    /** Returns why the transaction must not write one of its keys. */
    public static Optional<String> invalidPut(
            Transaction transaction, Caller caller, Function<Bytes, Optional<String>> outboxRefusal) {
        if (transaction.anyPut(SystemKeys.ALL::contains)) {
            return Optional.of("keys that begin with " + SystemKeys.START.length() + " bytes 0xff are reserved");
        }
        if (caller instanceof Caller.Node || !transaction.anyPut(Outbox.ALL::contains)) {
            return Optional.empty();
        }
        List<String> refusals = new ArrayList<>();
        transaction.forEachStep(step -> {
            if (step instanceof Operation.Put put && Outbox.ALL.contains(put.key())) {
                outboxRefusal.apply(put.key()).ifPresent(refusals::add);
            }
        });
        return refusals.stream().findFirst();
    }

    /** @param bytes the encoded size of the write */
    public Optional<StoreError> refusal(int bytes) {
        return bytes > limits.bytesMax()
                ? Optional.of(new StoreError.TooLarge(bytes, limits.bytesMax()))
                : Optional.empty();
    }

    /** Refuses a transaction that is nested too deeply to be decoded from the log. */
    private static Optional<StoreError> tooDeep(Transaction transaction, int depth) {
        if (depth > TransactionCodec.NESTING_MAX) {
            return Optional.of(new StoreError.TooManyOperations(depth, TransactionCodec.NESTING_MAX));
        }
        return Stream.of(transaction.then(), transaction.otherwise())
                .flatMap(List::stream)
                .filter(Operation.Nested.class::isInstance)
                .flatMap(step -> tooDeep(((Operation.Nested) step).transaction(), depth + 1).stream())
                .findFirst();
    }

    /**
     * Refuses a transaction with too many operations. Each list counts for itself; a nested transaction gets what the longest list
     * around it leaves.
     */
    private Optional<StoreError> tooMany(Transaction transaction, int left) {
        int count = Math.max(
                transaction.comparisons().size(),
                Math.max(transaction.then().size(), transaction.otherwise().size()));
        if (count > left) {
            return Optional.of(
                    new StoreError.TooManyOperations(limits.operationsMax() - left + count, limits.operationsMax()));
        }
        return tooManyNested(transaction.then(), left - count)
                .or(() -> tooManyNested(transaction.otherwise(), left - count));
    }

    private Optional<StoreError> tooManyNested(List<Operation> steps, int left) {
        for (Operation step : steps) {
            if (step instanceof Operation.Nested(Transaction nested)) {
                Optional<StoreError> refusal = tooMany(nested, left);
                if (refusal.isPresent()) {
                    return refusal;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<StoreError> tooManyInAll(Transaction transaction) {
        int count = count(transaction);
        return count > limits.operationsTotalMax()
                ? Optional.of(new StoreError.TooManyOperations(count, limits.operationsTotalMax()))
                : Optional.empty();
    }

    private static int count(Transaction transaction) {
        return transaction.comparisons().size() + count(transaction.then()) + count(transaction.otherwise());
    }

    private static int count(List<Operation> steps) {
        int count = steps.size();
        for (Operation step : steps) {
            count += step instanceof Operation.Nested(Transaction nested) ? count(nested) : 0;
        }
        return count;
    }

    private static Optional<StoreError> emptyKey(Transaction transaction) {
        return hasEmptyKey(transaction) ? Optional.of(new StoreError.EmptyKey()) : Optional.empty();
    }

    private static boolean hasEmptyKey(Transaction transaction) {
        for (Comparison comparison : transaction.comparisons()) {
            if (isKeyless(comparison.range())) {
                return true;
            }
        }
        return anyEmpty(transaction.then()) || anyEmpty(transaction.otherwise());
    }

    private static boolean anyEmpty(List<Operation> steps) {
        for (Operation step : steps) {
            boolean empty = switch (step) {
                case Operation.Put put -> put.key().isEmpty();
                case Operation.Delete(KeyRange range, boolean _) -> isKeyless(range);
                case Operation.Read(RangeQuery query) -> isKeyless(query.range());
                case Operation.Nested(Transaction nested) -> hasEmptyKey(nested);
            };
            if (empty) {
                return true;
            }
        }
        return false;
    }

    private static boolean isKeyless(KeyRange range) {
        return range.start().isEmpty() && range.isSingle();
    }
}
