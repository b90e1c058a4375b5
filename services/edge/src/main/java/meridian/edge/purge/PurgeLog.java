package meridian.edge.purge;

import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.cluster.Job;
import meridian.cluster.Rpc;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.edge.cache.HttpCache;
import meridian.edge.cache.Purge;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The purges of a cluster, as a log in its store. A purge is committed there and then sent to every node. A node that
 * missed one finds it when it polls the log, and serves stored responses only while its polls succeed.
 *
 * <p>Each purge writes a key of its own and the head, whose version thereby counts the purges. So writers never
 * conflict, and the entries are numbered backwards from the head in the order of their revisions.
 */
public final class PurgeLog implements Purger {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeLog.class);
    private static final Rpc.Spec<Request, Committed> COMMIT =
            Rpc.Spec.of("edge-purge-commit", Request.class, Committed.class);
    private static final Rpc.Spec<Notice, Applied> NOTIFY = Rpc.Spec.of("edge-purge", Notice.class, Applied.class);
    private static final Rpc.Codec<Purge> CODEC = Rpc.Codec.json(Purge.class);
    private static final String PREFIX = "purges/";
    private static final Bytes HEAD = Bytes.utf8(PREFIX + "head");

    /** A cache that has missed more purges than these removes all its responses. */
    static final int RETAINED = 1_000;

    private static final int TRIM_EVERY = 50;
    private static final int POLLS_PER_OFFLINE_MAX = 4;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(3);
    /** For a member that appears to be down. It may have just returned. */
    private static final Duration NOTIFY_TIMEOUT_IF_DOWN = Duration.ofSeconds(1);

    private final NodeContext node;
    private final Rpc<Request, Committed> commit;
    private final Rpc<Notice, Applied> notify;
    private final Map<Long, Long> objectsByPurge = new HashMap<>();
    private volatile Optional<HttpCache> cache = Optional.empty();
    private @Nullable Job poll;

    /** @param node the one that waits for the purge, and applies it when it gets the response */
    private record Request(Purge purge, String node) {}

    private record Committed(long number, List<PurgeResult.Node> nodes) {}

    private record Notice(long number, Purge purge) {}

    private record Applied(long objects) {}

    public PurgeLog(NodeContext node) {
        this.node = node;
        this.commit = node.cluster().rpc(COMMIT, this::commit);
        this.notify = node.cluster().rpc(NOTIFY, this::notified);
    }

    /** @param next the node's cache; empty while it has none */
    public void follow(Optional<HttpCache> next) {
        if (poll != null) {
            poll.close();
        }
        cache = next;
        poll = next.map(current -> {
                    Duration share = current.config().offlineMax().dividedBy(POLLS_PER_OFFLINE_MAX);
                    return node.jobs()
                            .every(
                                    "purges",
                                    share.compareTo(POLL_INTERVAL) < 0 ? share : POLL_INTERVAL,
                                    () -> poll(current));
                })
                .orElse(null);
    }

    @Override
    public PurgeResult purge(Purge purge) {
        NodeId self = node.links().self();
        Request request = new Request(purge, self.name());
        Committed committed = commitAtLeader(request).orElseGet(() -> commit(request));
        PurgeResult.Node own = notifyMember(
                        self, node.cluster().self().region(), new Notice(committed.number, purge), NOTIFY_TIMEOUT)
                .join();
        List<PurgeResult.Node> nodes = Stream.concat(committed.nodes.stream(), Stream.of(own))
                .sorted(Comparator.comparing(PurgeResult.Node::node))
                .toList();
        return new PurgeResult(
                nodes.stream().allMatch(PurgeResult.Node::applied),
                nodes.stream().mapToLong(PurgeResult.Node::objects).sum(),
                nodes);
    }

    /** The leader learns of the commit first, which saves a round trip. If that fails, a second commit does no harm. */
    private Optional<Committed> commitAtLeader(Request request) {
        Set<NodeId> others = node.cluster()
                .nodes(member -> member.isAlive() && !member.node().name().equals(request.node));
        return node.store()
                .group()
                .leader()
                .filter(others::contains)
                .map(leader -> commit.call(leader, request, NOTIFY_TIMEOUT.plusSeconds(1))
                        .exceptionally(_ -> null)
                        .join());
    }

    /** Commits a purge, and notifies all members but the one that requested it. */
    private Committed commit(Request request) {
        Notice notice = new Notice(append(request.purge), request.purge);
        List<CompletableFuture<PurgeResult.Node>> calls = node.cluster().members().stream()
                .filter(member -> !member.node().name().equals(request.node))
                .map(member -> notifyMember(
                        member.node(),
                        member.site().region(),
                        notice,
                        member.isAlive() ? NOTIFY_TIMEOUT : NOTIFY_TIMEOUT_IF_DOWN))
                .toList();
        if (notice.number % TRIM_EVERY == 0) {
            Tasks.run(this::trim);
        }
        return new Committed(
                notice.number, calls.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<PurgeResult.Node> notifyMember(
            NodeId member, String region, Notice notice, Duration timeout) {
        return notify.call(member, notice, timeout)
                .handle((applied, failure) -> new PurgeResult.Node(
                        member.name(), region, failure == null, failure == null ? applied.objects : 0));
    }

    private long append(Purge purge) {
        Bytes key = Bytes.utf8(PREFIX + node.environment().clock().unixMillis() + "-"
                + Long.toHexString(node.environment().randomness().nextLong()));
        try {
            return run(
                            Operation.Put.of(key, Bytes.wrap(CODEC.encode().apply(purge))),
                            Operation.Put.of(HEAD, Bytes.EMPTY),
                            new Operation.Read(RangeQuery.of(KeyRange.single(HEAD))))
                    .getFirst()
                    .version();
        } catch (SystemState.Unavailable e) {
            LOG.warn("Failed to commit a purge: {}", e.getMessage());
            throw new Refusal(
                    UNKNOWN_OUTCOME,
                    "Failed to commit the purge: this node does not reach a majority of the cluster. Retry it.",
                    e);
        }
    }

    /** Returns the keys that the last step has read. */
    private List<KeyValue> run(Operation... steps) {
        SystemState state = node.state();
        Store.TransactionResult done = state.await(state.submit(new Transaction(List.of(), List.of(steps), List.of())));
        return done.results().getLast() instanceof Result.Read read ? read.keyValues() : List.of();
    }

    private List<KeyValue> read(KeyRange range) {
        return run(new Operation.Read(RangeQuery.of(range)));
    }

    private static long head(List<KeyValue> rows) {
        return rows.stream()
                .filter(row -> row.key().equals(HEAD))
                .mapToLong(KeyValue::version)
                .sum();
    }

    /** Oldest first. */
    private static List<KeyValue> entries(List<KeyValue> rows) {
        return rows.stream()
                .filter(row -> !row.key().equals(HEAD))
                .sorted(Comparator.comparingLong(KeyValue::modRevision))
                .toList();
    }

    private void trim() {
        try {
            List<KeyValue> entries = entries(read(KeyRange.prefix(Bytes.utf8(PREFIX))));
            if (entries.size() > RETAINED) {
                run(entries.stream()
                        .limit(Math.min(entries.size() - RETAINED, 2L * TRIM_EVERY))
                        .map(entry -> new Operation.Delete(KeyRange.single(entry.key()), false))
                        .toArray(Operation[]::new));
            }
        } catch (SystemState.Unavailable e) {
            LOG.debug("Failed to trim the purge log; a later purge does it", e);
        }
    }

    private Applied notified(Notice notice) {
        Optional<HttpCache> current = cache;
        if (current.isEmpty()) {
            return new Applied(0);
        }
        if (!apply(current.get(), notice.number, List.of(notice.purge), false)) {
            catchUp(current.get());
        }
        synchronized (this) {
            return new Applied(objectsByPurge.getOrDefault(notice.number, 0L));
        }
    }

    private void poll(HttpCache current) {
        try {
            catchUp(current);
        } catch (SystemState.Unavailable e) {
            // The status shows when this has lasted too long. A failed job would be retried later than the interval.
            LOG.debug("Failed to poll the purge log", e);
        }
    }

    private void catchUp(HttpCache current) {
        long begin = node.environment().ticker().nanos();
        OptionalLong applied = current.progress().applied();
        long head = head(read(KeyRange.single(HEAD)));
        if (applied.isEmpty() || head < applied.getAsLong()) {
            // A new cache, or one from another cluster.
            reset(current, applied, head);
        }
        if (!apply(current, head, List.of(), false)) {
            List<KeyValue> rows = read(KeyRange.prefix(Bytes.utf8(PREFIX)));
            apply(
                    current,
                    head(rows),
                    entries(rows).stream()
                            .map(row -> CODEC.decode().apply(row.value().array()))
                            .toList(),
                    true);
        }
        current.progress().confirm(begin);
    }

    private synchronized void reset(HttpCache current, OptionalLong expected, long head) {
        if (current.progress().applied().equals(expected)) {
            current.progress().advanceTo(head, () -> current.purge(Purge.ALL));
            current.checkpoint();
        }
    }

    /**
     * Returns false if the cache lacks earlier purges.
     *
     * @param purges consecutive ones, up to the one numbered {@code last}
     * @param isAll whether no earlier ones can be had
     */
    private synchronized boolean apply(HttpCache current, long last, List<Purge> purges, boolean isAll) {
        OptionalLong applied = current.progress().applied();
        long missing = last - applied.orElse(0);
        if (applied.isEmpty() || (missing > purges.size() && !isAll)) {
            return false;
        }
        if (missing <= 0) {
            return true;
        }
        current.progress().advanceTo(last, () -> {
            if (missing > purges.size()) {
                LOG.warn("Purging the whole cache, because it has missed {} purges", missing);
                current.purge(Purge.ALL);
            } else {
                for (long back = missing - 1; back >= 0; back--) {
                    objectsByPurge.put(last - back, current.purge(purges.get((int) (purges.size() - 1 - back))));
                }
            }
        });
        objectsByPurge.keySet().removeIf(number -> number < last - TRIM_EVERY);
        current.checkpoint();
        return true;
    }
}
