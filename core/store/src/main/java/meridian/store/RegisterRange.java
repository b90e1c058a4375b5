package meridian.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.paxos.Content;
import meridian.paxos.Proposer;
import meridian.store.apply.RangeReader;
import meridian.store.apply.RegisterTransaction;

/** Reads a range of registers, page by page. Each key is linearizable; together they are no snapshot. */
final class RegisterRange {
    private static final long BYTES_MAX = 16 << 20;
    private static final int KEY_OVERHEAD_BYTES = 200;

    private final Registers registers;
    private final RangeQuery query;
    private final List<KeyValue> found = new ArrayList<>();
    private long bytes;

    RegisterRange(Registers registers, RangeQuery query) {
        this.registers = registers;
        this.query = query;
    }

    CompletableFuture<Reply<Result.Read>> read(KeyRange range) {
        return registers
                .list(range)
                .thenCompose(listed -> listed instanceof Outcome.Applied<Proposer.Page>(Proposer.Page page)
                        ? read(page)
                        : failed(listed));
    }

    private CompletableFuture<Reply<Result.Read>> read(Proposer.Page page) {
        List<CompletableFuture<Outcome<Content>>> reads =
                page.keys().stream().map(registers::read).toList();
        return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    for (int i = 0; i < reads.size(); i++) {
                        if (!(reads.get(i).join() instanceof Outcome.Applied<Content>(Content content))) {
                            return failed(reads.get(i).join());
                        }
                        RegisterTransaction.keyValue(page.keys().get(i), content)
                                .ifPresent(this::keep);
                    }
                    return goOn(page.rest());
                });
    }

    private CompletableFuture<Reply<Result.Read>> goOn(Optional<KeyRange> rest) {
        if (rest.isEmpty() || hasEnough()) {
            long revision =
                    found.stream().mapToLong(KeyValue::modRevision).max().orElse(1);
            return CompletableFuture.completedFuture(
                    new Reply.Done<>(RangeReader.of(found, query), new Reply.Header(revision, 0)));
        }
        return bytes > BYTES_MAX
                ? CompletableFuture.completedFuture(new Reply.Refused<>(new StoreError.TooLarge(bytes, BYTES_MAX)))
                : read(rest.get());
    }

    private void keep(KeyValue key) {
        Bytes value = (query.keysOnly() || query.countOnly()) && query.sortTarget() != RangeQuery.SortTarget.VALUE
                ? Bytes.EMPTY
                : key.value();
        bytes += KEY_OVERHEAD_BYTES + key.key().length() + value.length();
        found.add(new KeyValue(key.key(), value, key.createRevision(), key.modRevision(), key.version(), 0));
    }

    private boolean hasEnough() {
        return query.limit() > 0
                && found.size() > query.limit()
                && query.sortTarget() == RangeQuery.SortTarget.KEY
                && query.sortOrder() != RangeQuery.SortOrder.DESCENDING
                && RangeReader.of(found, query).more();
    }

    private static CompletableFuture<Reply<Result.Read>> failed(Outcome<?> outcome) {
        return CompletableFuture.completedFuture(
                Reply.of(outcome, Reply.Header.NONE).failure());
    }
}
