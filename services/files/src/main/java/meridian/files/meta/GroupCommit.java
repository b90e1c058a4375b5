package meridian.files.meta;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.files.chunk.Uid;
import meridian.server.Tasks;
import meridian.store.Comparison;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Commits the concurrent transactions of this node together, since a commit across shards costs far more than its rows. If a batch is
 * not applied, its transactions are submitted separately. A reply tells only whether the transaction succeeded.
 */
final class GroupCommit {
    /** A transaction waits for others only while this many commits are in flight. */
    private static final int IN_FLIGHT = 2;

    /** Bounds the delay that a distant or unavailable shard causes for the others. A shorter one keeps the batches of a busy node small. */
    private static final long DELAY_MILLIS_MAX = 250;

    private final Supplier<Uid> ids;
    private int inFlight;
    private @Nullable Pending pending;

    private record Request(Transaction transaction, CompletableFuture<Reply<Store.TransactionResult>> reply) {}

    private record Pending(CommitBatch batch, List<Request> requests, CompletableFuture<Boolean> due) {}

    GroupCommit(Supplier<Uid> ids) {
        this.ids = ids;
    }

    CompletableFuture<Reply<Store.TransactionResult>> submit(Store store, Transaction transaction) {
        Request request = new Request(transaction, new CompletableFuture<>());
        if (!CommitBatch.isEligible(transaction) || !enqueue(store, request)) {
            sendAlone(store, request);
        }
        return request.reply;
    }

    private synchronized boolean enqueue(Store store, Request request) {
        if (pending == null && inFlight < IN_FLIGHT) {
            return false;
        }
        if (pending == null || !pending.batch.hasRoomFor(request.transaction)) {
            flush();
            Pending next = new Pending(new CommitBatch(), new ArrayList<>(), new CompletableFuture<>());
            next.due
                    .completeOnTimeout(true, DELAY_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .thenRun(() -> Tasks.run(() -> send(store, next)));
            pending = next;
        }
        return pending.batch.add(request.transaction) && pending.requests.add(request);
    }

    private synchronized void flush() {
        if (pending != null) {
            pending.due.complete(true);
        }
    }

    private void send(Store store, Pending due) {
        synchronized (this) {
            if (due.equals(pending)) {
                pending = null;
            }
        }
        transact(store, due.batch.merge(ids.get())).whenComplete((reply, failure) -> {
            if (failure != null) {
                due.requests.forEach(each -> each.reply.completeExceptionally(failure));
            } else if (reply instanceof Reply.Unknown<?> || (reply instanceof Reply.Done<?> && !isConflict(reply))) {
                due.requests.forEach(each -> each.reply.complete(reply));
            } else {
                Tasks.run(() -> separate(store, due.requests, reply));
            }
        });
    }

    /** Usually a row has changed that many have read, such as their bucket's. One read then fails them all, without a commit for each. */
    private void separate(Store store, List<Request> requests, Reply<Store.TransactionResult> reply) {
        Set<Comparison> seen = new HashSet<>();
        Set<Comparison> stale = requests.stream()
                .flatMap(each -> each.transaction.comparisons().stream().distinct())
                .filter(condition -> isConflict(reply) && !seen.add(condition))
                .distinct()
                .filter(shared -> transact(store, new Transaction(List.of(shared), List.of(), List.of()))
                        .thenApply(GroupCommit::isConflict)
                        .exceptionally(_ -> false)
                        .join())
                .collect(Collectors.toSet());
        for (Request each : requests) {
            if (Collections.disjoint(stale, each.transaction.comparisons())) {
                sendAlone(store, each);
            } else {
                each.reply.complete(reply);
            }
        }
    }

    private static boolean isConflict(Reply<Store.TransactionResult> reply) {
        return reply instanceof Reply.Done<Store.TransactionResult> done
                && !done.value().succeeded();
    }

    private void sendAlone(Store store, Request request) {
        Transaction own = request.transaction;
        transact(store, new Transaction(own.comparisons(), Queues.toRows(own.then(), ids.get()), own.otherwise()))
                .thenApply(request.reply::complete)
                .exceptionally(request.reply::completeExceptionally);
    }

    private CompletableFuture<Reply<Store.TransactionResult>> transact(Store store, Transaction transaction) {
        count(1);
        return CompletableFuture.completedFuture(transaction)
                .thenCompose(store::transact)
                .whenComplete((_, _) -> count(-1));
    }

    private synchronized void count(int more) {
        inFlight += more;
        if (inFlight < IN_FLIGHT) {
            flush();
        }
    }
}
