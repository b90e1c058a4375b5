package meridian.flow;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.component.CacheClient;
import meridian.component.NodeContext;
import meridian.pipeline.Input;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.WorkerApi;
import meridian.server.Refusal;
import meridian.spaces.OpenSpaces;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.feed.FeedStore;
import meridian.store.feed.LocalFeedStore;
import org.jspecify.annotations.Nullable;

/** Reads and writes the store and the cache for workers, which have no client certificate for those ports. */
final class KeyAccess {
    private static final int WRITES_IN_FLIGHT = 128;
    private static final int KEY_LENGTH_MAX = 4 << 10;

    private final NodeContext node;
    private final OpenSpaces spaces;

    KeyAccess(NodeContext node) {
        this.node = node;
        this.spaces = new OpenSpaces(node);
    }

    Optional<String> error(String space, boolean needsLog) {
        return spaces.find(space).filter(store -> !needsLog || store.hasLog()).isEmpty()
                ? Optional.of("there is no " + (needsLog ? "Raft " : "") + "space \"" + space + "\"")
                : Optional.empty();
    }

    private Store store(String space, Caller caller) {
        return spaces.find(space)
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "Space " + space + " is not open"))
                .as(caller);
    }

    void serveReads(ConnectorCalls.Registry calls, Pipeline pipeline, Caller caller) {
        calls.handle(WorkerApi.READ_KEYS, query -> read(pipeline, caller, query));
        calls.handle(
                WorkerApi.LOOK_UP_KEY,
                query -> lookUp(
                        (Input.Keys) Objects.requireNonNull(pipeline.lookups().get(query.lookup()))
                                .input(),
                        caller,
                        query.key()));
    }

    /** The result has no value if the key does not exist or is outside the prefix. */
    WorkerApi.KeyChange lookUp(Input.Keys input, Caller caller, String name) {
        Bytes key = Bytes.utf8(name);
        List<KeyValue> found = name.startsWith(input.prefix())
                ? StoreReplies.await(store(input.space(), caller).read(RangeQuery.of(KeyRange.single(key))))
                        .value()
                        .keyValues()
                : List.of();
        return found.isEmpty()
                ? new WorkerApi.KeyChange(key, null, 0)
                : new WorkerApi.KeyChange(
                        key, found.getFirst().value(), found.getFirst().modRevision());
    }

    private WorkerApi.KeyPage read(Pipeline pipeline, Caller caller, WorkerApi.KeyQuery query)
            throws InterruptedException, ExecutionException {
        Input.Keys input = (Input.Keys) pipeline.source(query.source()).input();
        KeyRange all = KeyRange.prefix(Bytes.utf8(input.prefix()));
        Bytes from = query.from();
        FeedStore.Page page = new LocalFeedStore(store(input.space(), caller))
                .read(new FeedStore.Query(
                        input.space(),
                        from == null
                                ? FeedStore.Kind.WATCH_ALL
                                : query.isSnapshot() ? FeedStore.Kind.BY_KEY : FeedStore.Kind.IN_REVISION,
                        from == null || !all.contains(from) ? all : new KeyRange(from, all.end()),
                        query.revision()));
        return new WorkerApi.KeyPage(
                page.changes().stream()
                        .map(each -> new WorkerApi.KeyChange(each.key(), each.value(), each.revision()))
                        .toList(),
                page.revision(),
                page.incomplete(),
                page.isNextLarge());
    }

    /** Returns why an entry can never be written, or an empty string. */
    String write(Output output, Caller caller, List<WorkerApi.Entry> entries, Runnable checkPosition) {
        if (entries.stream().anyMatch(entry -> entry.key().length() > KEY_LENGTH_MAX)) {
            return "the key exceeds " + KEY_LENGTH_MAX + " characters";
        }
        if (output instanceof Output.Cache(String prefix, Optional<Duration> ttl)) {
            checkPosition.run();
            node.services()
                    .use(CacheClient.class)
                    .write(
                            caller,
                            entries.stream()
                                    .collect(Collectors.toMap(
                                            entry -> prefix + entry.key(),
                                            entry -> Optional.ofNullable(entry.value()))),
                            ttl);
            return "";
        }
        Output.Keys keys = (Output.Keys) output;
        Store store = store(keys.space(), caller);
        for (List<WorkerApi.Entry> batch :
                entries.stream().gather(Gatherers.windowFixed(WRITES_IN_FLIGHT)).toList()) {
            checkPosition.run();
            var replies = batch.stream()
                    .map(entry -> store.transact(
                            Transaction.of(operation(Bytes.utf8(keys.prefix() + entry.key()), entry.value()))))
                    .toList();
            // No write may still be pending when a newer value follows.
            replies.forEach(CompletableFuture::join);
            for (var reply : replies) {
                if (reply.join() instanceof Reply.Refused<?>(StoreError.TooLarge error)) {
                    return "the row exceeds " + error.max() + " bytes";
                }
                StoreReplies.await(reply);
            }
        }
        return "";
    }

    private static Operation operation(Bytes key, @Nullable String value) {
        return value == null
                ? new Operation.Delete(KeyRange.single(key), false)
                : Operation.Put.of(key, Bytes.utf8(value));
    }
}
