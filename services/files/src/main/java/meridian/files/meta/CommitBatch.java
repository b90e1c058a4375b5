package meridian.files.meta;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.KeyRange;
import meridian.files.chunk.Uid;
import meridian.store.Comparison;
import meridian.store.Operation;
import meridian.store.Transaction;

/** Independent transactions that are committed as one: it succeeds only if the conditions of all hold. Not thread-safe. */
final class CommitBatch {
    /** With the steps of one nested transaction, this is the default of {@code store.requests.operations-max}. */
    private static final int CONDITIONS_MAX = 104;

    private static final int NESTED_STEPS = 24;

    /** The store keeps only a small result for a commit that is resent after a change of the leader. */
    private static final int WRITES_MAX = 256;

    private static final int STEPS_MAX = 1000;
    private static final int BYTES_MAX = 512 << 10;

    private final Set<Comparison> conditions = new LinkedHashSet<>();
    private final List<Operation> steps = new ArrayList<>();
    private final Set<KeyRange> read = new HashSet<>();
    private final Set<KeyRange> written = new HashSet<>();
    private long bytes;

    /** Returns whether it is a small write of single keys. */
    static boolean isEligible(Transaction transaction) {
        return !transaction.then().isEmpty()
                && transaction.otherwise().isEmpty()
                && transaction.then().size() + transaction.comparisons().size() <= NESTED_STEPS
                && transaction.comparisons().stream()
                        .allMatch(each -> each.range().isSingle())
                && writes(transaction).allMatch(KeyRange::isSingle);
    }

    private static Stream<KeyRange> writes(Transaction transaction) {
        return transaction.then().stream()
                .filter(step -> !Queues.isAppend(step))
                .map(step -> switch (step) {
                    case Operation.Put put -> KeyRange.single(put.key());
                    case Operation.Delete delete -> delete.range();
                    case Operation.Read _, Operation.Nested _ -> KeyRange.ALL;
                });
    }

    boolean hasRoomFor(Transaction next) {
        return conditions.size() + next.comparisons().size() <= CONDITIONS_MAX
                && written.size() < WRITES_MAX
                && steps.size() < STEPS_MAX
                && bytes < BYTES_MAX;
    }

    /** Adds a transaction, unless it and the batch use the same key and one of them writes it. */
    boolean add(Transaction next) {
        List<KeyRange> writes = writes(next).toList();
        if (writes.stream().anyMatch(key -> read.contains(key) || written.contains(key))
                || next.comparisons().stream().anyMatch(each -> written.contains(each.range()))) {
            return false;
        }
        written.addAll(writes);
        next.comparisons().forEach(each -> read.add(each.range()));
        conditions.addAll(next.comparisons());
        for (Operation step : next.then()) {
            steps.add(step);
            bytes += step instanceof Operation.Put put
                    ? put.key().length() + put.value().length()
                    : 0;
        }
        return true;
    }

    /** @param id names the rows that it appends to queues */
    Transaction merge(Uid id) {
        return new Transaction(
                List.copyOf(conditions),
                Queues.toRows(steps, id).stream()
                        .gather(Gatherers.windowFixed(NESTED_STEPS))
                        .<Operation>map(some -> new Operation.Nested(new Transaction(List.of(), some, List.of())))
                        .toList(),
                List.of());
    }
}
