package meridian.coordination;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Limit;
import meridian.base.Outcome;
import meridian.base.Outcome.Refusal;
import meridian.coordination.SharedReference.Change;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Store.TransactionResult;
import meridian.store.StoreError;
import meridian.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Read-modify-write on one shared key. Changes that this node's clients request while one is in flight are combined
 * into the next: many changes cost one log entry, and local changes never conflict.
 *
 * <p>A change is written by compare-and-swap. After a conflict with another node nothing was applied, so it is retried
 * with the current value; an unknown outcome is final, because the change may have been applied.
 */
final class SharedValue {
    private final Bytes key;
    private final Store store;
    private final Limit attempts;

    /** Guards the fields below. The thread that sets it busy owns the others until it is idle. */
    private final Object lock = new Object();

    private final Queue<PendingRequest> waiting = new ArrayDeque<>();
    private boolean busy;

    /** The next changes run one by one, because the store refused their batch on account of one of them. */
    private int oneByOne;

    private @Nullable Found known;

    SharedValue(Bytes key, Store store, Limit attempts) {
        this.key = key;
        this.store = store;
        this.attempts = attempts;
    }

    /** Computes the new value; not applied if the current value is invalid for it. */
    interface Update {
        Outcome<Optional<Bytes>> after(Optional<Bytes> before);
    }

    private record PendingRequest(Update change, CompletableFuture<Reply<Change>> response) {}

    /** @param revision the one that wrote the value, or 0 if there is none */
    private record Found(Optional<Bytes> value, long revision) {
        static Found of(Result.Read read) {
            return read.keyValues().stream()
                    .findFirst()
                    .map(keyValue -> new Found(Optional.of(keyValue.value()), keyValue.modRevision()))
                    .orElseGet(() -> new Found(Optional.empty(), 0));
        }
    }

    CompletableFuture<Reply<Change>> change(Update change) {
        PendingRequest requested = new PendingRequest(change, new CompletableFuture<>());
        synchronized (lock) {
            waiting.add(requested);
            if (busy) {
                return requested.response;
            }
            busy = true;
        }
        next();
        return requested.response;
    }

    private void next() {
        List<PendingRequest> together = new ArrayList<>();
        synchronized (lock) {
            int most = oneByOne > 0 ? 1 : waiting.size();
            while (together.size() < most && !waiting.isEmpty()) {
                together.add(waiting.remove());
            }
            oneByOne = Math.max(0, oneByOne - 1);
            if (together.isEmpty()) {
                busy = false;
                return;
            }
        }
        Attempt attempt = new Attempt(together);
        if (known == null) {
            attempt.read();
        } else {
            attempt.apply(known, false, new Reply.Header(0, 0));
        }
    }

    /** A batch of changes. */
    private final class Attempt {
        private final List<PendingRequest> together;
        private int number;

        Attempt(List<PendingRequest> together) {
            this.together = together;
        }

        void read() {
            TxnOps.read(store, KeyRange.single(key)).thenAccept(outcome -> {
                if (outcome instanceof Reply.Done<Result.Read>(Result.Read read, Reply.Header header)) {
                    apply(Found.of(read), true, header);
                } else {
                    endAll(outcome);
                }
            });
        }

        /** @param isNew whether it was read after all these changes were requested */
        void apply(Found found, boolean isNew, Reply.Header header) {
            List<Outcome<Change>> ends = new ArrayList<>(together.size());
            Optional<Bytes> value = found.value;
            for (PendingRequest requested : together) {
                Optional<Bytes> before = value;
                Outcome<Optional<Bytes>> after = requested.change.after(before);
                ends.add(after.map(it -> new Change(before, it)));
                value = after instanceof Outcome.Applied<Optional<Bytes>>(Optional<Bytes> next) ? next : before;
            }
            if (!value.equals(found.value)) {
                write(found, value, ends);
            } else if (isNew) {
                known = found;
                end(ends, header);
            } else {
                read();
            }
        }

        private void write(Found found, Optional<Bytes> value, List<Outcome<Change>> ends) {
            if (!attempts.allows(++number)) {
                known = null;
                endAll(Reply.notApplied(
                        Refusal.OVERLOADED, key + " had too many conflicting changes: " + attempts.exceeded(number)));
                return;
            }
            Operation write = value.map(it -> TxnOps.put(key, it, 0)).orElseGet(() -> TxnOps.delete(key));
            store.transact(new Transaction(
                            List.of(TxnOps.isUnchanged(key, found.revision)),
                            List.of(write),
                            List.of(TxnOps.read(key))))
                    .thenAccept(outcome -> written(outcome, value, ends));
        }

        private void written(Reply<TransactionResult> outcome, Optional<Bytes> value, List<Outcome<Change>> ends) {
            switch (outcome) {
                case Reply.Done<TransactionResult>(TransactionResult result, Reply.Header header) -> {
                    if (result.succeeded()) {
                        known = new Found(value, value.isPresent() ? header.revision() : 0);
                        end(ends, header);
                    } else {
                        List<KeyValue> found = TxnOps.found(result.results().getFirst());
                        apply(Found.of(new Result.Read(found, found.size(), false)), true, header);
                    }
                }
                case Reply.Refused<TransactionResult>(StoreError _) when together.size() > 1 -> apart();
                case Reply<TransactionResult> failed -> {
                    known = null;
                    endAll(failed);
                }
            }
        }

        /** A refused batch was not applied, so its changes can be retried individually. */
        private void apart() {
            synchronized (lock) {
                List<PendingRequest> later = List.copyOf(waiting);
                waiting.clear();
                waiting.addAll(together);
                waiting.addAll(later);
                oneByOne = together.size();
            }
            next();
        }

        private void end(List<Outcome<Change>> ends, Reply.Header header) {
            respond(i -> Reply.of(ends.get(i), header));
        }

        private void endAll(Reply<?> outcome) {
            respond(_ -> outcome.failure());
        }

        private void respond(IntFunction<Reply<Change>> how) {
            for (int i = 0; i < together.size(); i++) {
                together.get(i).response.complete(how.apply(i));
            }
            next();
        }
    }
}
