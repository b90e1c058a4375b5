package meridian.store.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.paxos.Change;
import meridian.paxos.Content;
import meridian.store.Comparison;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** A single-key transaction, as the change function of its register. */
public record RegisterTransaction(Bytes key, Transaction transaction) implements Change {
    private static final String SEVERAL_KEYS = "transactions or deletes over several keys";

    /** For the first key that it names. */
    public static RegisterTransaction of(Transaction transaction) {
        return new RegisterTransaction(
                ranges(transaction).findFirst().map(KeyRange::start).orElse(Bytes.EMPTY), transaction);
    }

    public static Optional<KeyValue> keyValue(Bytes key, Content content) {
        return content.isPresent()
                ? Optional.of(new KeyValue(
                        key, content.value(), content.createRevision(), content.modRevision(), content.version(), 0))
                : Optional.empty();
    }

    /** Comparisons and steps, nested ones too. */
    public long size() {
        return ranges(transaction).count();
    }

    /** The feature it needs that a register lacks, if any. */
    public Optional<String> lack() {
        return ranges(transaction).allMatch(KeyRange.single(key)::equals)
                ? lacks(transaction).findFirst()
                : Optional.of(SEVERAL_KEYS);
    }

    private static Stream<Operation> steps(Transaction transaction) {
        return Stream.concat(transaction.then().stream(), transaction.otherwise().stream());
    }

    private static Stream<KeyRange> ranges(Transaction transaction) {
        return Stream.concat(
                transaction.comparisons().stream().map(Comparison::range),
                steps(transaction).flatMap(step -> switch (step) {
                    case Operation.Put put -> Stream.of(KeyRange.single(put.key()));
                    case Operation.Delete delete -> Stream.of(delete.range());
                    case Operation.Read read -> Stream.of(read.query().range());
                    case Operation.Nested nested -> ranges(nested.transaction());
                }));
    }

    private static Stream<String> lacks(Transaction transaction) {
        return steps(transaction).flatMap(step -> switch (step) {
            case Operation.Put put when put.lease() != 0 || put.keepLease() || put.keepValue() -> Stream.of("leases");
            case Operation.Read read when read.query().revision() > 0 -> Stream.of("past revisions");
            case Operation.Nested nested -> lacks(nested.transaction());
            default -> Stream.empty();
        });
    }

    @Override
    public Content apply(Content current, long revision) {
        Run run = new Run(key, current, revision);
        run.run(transaction);
        return run.content;
    }

    /** The reply of the call that took effect. */
    public Reply<Store.TransactionResult> reply(Change.Applied applied) {
        long revision = applied.after().modRevision();
        Result.Nested result = new Run(key, applied.before(), revision).run(transaction);
        return new Reply.Done<>(
                new Store.TransactionResult(result.succeeded(), result.results()),
                new Reply.Header(Math.max(1, revision), 0));
    }

    /** As in etcd all comparisons see the state before the first step. */
    private static final class Run {
        private final Bytes key;
        private final Optional<KeyValue> before;
        private final long revision;
        private Content content;

        Run(Bytes key, Content content, long revision) {
            this.key = key;
            this.before = keyValue(key, content);
            this.content = content;
            this.revision = revision;
        }

        Result.Nested run(Transaction transaction) {
            boolean holds = transaction.comparisons().stream()
                    .allMatch(each -> before.isPresent() ? each.holds(before.get()) : each.holdsForNothing());
            List<Result> results = new ArrayList<>();
            for (Operation step : holds ? transaction.then() : transaction.otherwise()) {
                results.add(run(step));
            }
            return new Result.Nested(holds, results);
        }

        private Result run(Operation step) {
            Optional<KeyValue> now = keyValue(key, content);
            return switch (step) {
                case Operation.Put put -> {
                    content = content.put(put.value(), revision);
                    yield new Result.Put(now.filter(_ -> put.withPrevious()));
                }
                case Operation.Delete delete -> {
                    content = now.isPresent() ? Content.deleted(revision) : content;
                    yield new Result.Delete(
                            now.isPresent() ? 1 : 0,
                            now.filter(_ -> delete.withPrevious()).stream().toList());
                }
                case Operation.Read read -> RangeReader.of(now.stream().toList(), read.query());
                case Operation.Nested nested -> run(nested.transaction());
            };
        }
    }
}
