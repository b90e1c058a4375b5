package meridian.registry.replica;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.access.AccessCodec;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.component.ServiceDirectory.AddressPolicy;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;
import meridian.registry.write.Command;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;

/**
 * The path of all writes. A node sends them to the leader, which evaluates those that are waiting against its replica and
 * commits them together. The commit compares the catalog's index, so it is safe even if two nodes believe that they lead.
 */
public final class Writer {
    private static final Rpc.Spec<Request, WriteResult> WRITE =
            Rpc.Spec.bulk("registry-write", Request.class, WriteResult.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_MILLIS = 100;

    /** These attempts last long enough for an election. */
    private static final int ATTEMPTS_MAX = 70;

    private static final int WAITING_MAX = 8192;

    private final NodeContext node;
    private final Replica replica;
    private final long memoryMax;
    private final Consumer<Stored<?>> returned;
    private final Queue<Pending> queue = new LinkedBlockingQueue<>(WAITING_MAX);
    private final Job job;
    private final Rpc<Request, WriteResult> rpc;

    /** @param caller in hexadecimal; empty for the node itself */
    private record Request(String caller, List<Command> commands) {}

    private record Pending(Caller caller, List<Command> commands, CompletableFuture<WriteResult> result) {}

    /** @param returned is called on the leader with each row that a write returns */
    public Writer(NodeContext node, Replica replica, long memoryMax, Consumer<Stored<?>> returned) {
        this.node = node;
        this.replica = replica;
        this.memoryMax = memoryMax;
        this.returned = returned;
        this.job = node.jobs().every("write", Jobs.UNTIL_TRIGGERED, this::drain);
        this.rpc = node.cluster().rpc(WRITE, this::enqueue);
    }

    /** Applies all commands or none, and completes when this node's replica has them. Does not block. */
    public CompletableFuture<WriteResult> write(Caller caller, List<Command> commands) {
        ByteWriter encoded = new ByteWriter(32);
        if (!(caller instanceof Caller.Node)) {
            AccessCodec.writeCaller(encoded, caller);
        }
        return send(new Request(HexFormat.of().formatHex(encoded.toArray()), commands), 1)
                .thenCompose(result -> replica.at(result.index()).handle((_, _) -> result));
    }

    /** Waits for a leader. A request that was sent is never repeated. */
    private CompletableFuture<WriteResult> send(Request request, int attempt) {
        Optional<NodeId> leader =
                node.store().group().leader().filter(node.cluster().nodes(ClusterMember::isAlive)::contains);
        if (leader.isPresent()) {
            return rpc.call(leader.get(), request, TIMEOUT).exceptionally(failure -> {
                throw RegistryException.failed("The outcome of the write is unknown: "
                        + Objects.requireNonNullElse(failure.getCause(), failure)
                                .getMessage());
            });
        }
        if (attempt == ATTEMPTS_MAX) {
            return CompletableFuture.failedFuture(RegistryException.failed("No cluster leader"));
        }
        return CompletableFuture.completedFuture(attempt + 1)
                .thenComposeAsync(
                        next -> send(request, next),
                        CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS));
    }

    private WriteResult enqueue(Request request) {
        Caller caller = request.caller.isEmpty()
                ? Caller.NODE
                : AccessCodec.readCaller(new ByteReader(HexFormat.of().parseHex(request.caller)));
        Pending pending = new Pending(caller, request.commands, new CompletableFuture<>());
        if (!queue.offer(pending)) {
            return WriteResult.failed(RegistryException.overloaded("Too many writes are waiting."));
        }
        job.trigger();
        return pending.result
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** A failure goes to the callers of the batch. The job's backoff would delay all others. */
    private void drain() throws InterruptedException {
        while (!queue.isEmpty()) {
            Map<Pending, WriteResult> results = new LinkedHashMap<>();
            try {
                commit(results);
            } catch (ExecutionException | RuntimeException e) {
                results.keySet().forEach(pending -> pending.result.completeExceptionally(e));
            }
            queue.removeIf(pending -> pending.result.isDone());
        }
    }

    /** After a conflict the writes stay in the queue, and are evaluated again. */
    private void commit(Map<Pending, WriteResult> results) throws InterruptedException, ExecutionException {
        WriteBatch batch =
                new WriteBatch(replica.snapshot(), memoryMax, node.diskAlarm().refusal());
        for (Iterator<Pending> waiting = queue.iterator(); waiting.hasNext() && !batch.isFull(); ) {
            Pending pending = waiting.next();
            try {
                Permissions permissions = Permissions.of(pending.caller, node.access())
                        .with(node.services().find(AddressPolicy.class).orElse(AddressPolicy.ANY));
                results.put(pending, batch.add(pending.commands, permissions));
            } catch (RuntimeException e) {
                pending.result.completeExceptionally(e);
            }
        }
        Reply<Store.TransactionResult> reply =
                node.state().submit(batch.transaction()).get();
        if (reply instanceof Reply.Refused<?>(StoreError error)) {
            WriteResult refused = WriteResult.failed(
                    RegistryException.failed(StoreReplies.refusal(error).getMessage()));
            results.keySet().forEach(pending -> pending.result.complete(refused));
        } else if (node.state().await(CompletableFuture.completedFuture(reply)).succeeded()) {
            results.forEach((pending, result) -> {
                result.rows().forEach(returned);
                pending.result.complete(result);
            });
            replica.at(batch.index()).get();
        } else {
            replica.catchUp().get();
        }
    }
}
