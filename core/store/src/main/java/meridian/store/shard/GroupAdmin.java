package meridian.store.shard;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Urgency;
import meridian.raft.Member;
import meridian.store.Freshness;
import meridian.store.Reply;
import meridian.store.RequestCheck;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.log.ResultCodec;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;

/** The node's own requests to groups, wherever their replicas are. */
public record GroupAdmin(Router router) {
    private Call call() {
        return new Call(router, Caller.NODE, new RequestCheck(StoreConfig.DEFAULT.requests()), () -> false);
    }

    /** Puts users and roles into force in all groups of a space. */
    public CompletableFuture<Reply<List<Long>>> adopt(Layout.Keyspace space, Access access) {
        Call call = call();
        return call.toAll(
                space,
                KeyRange.ALL,
                piece -> call.submit(
                                piece.group(),
                                new StoreCommand.AdoptAccess(access),
                                ResultCodec.NUMBER,
                                Urgency.AT_ONCE)
                        .thenApply(Replies::idempotent));
    }

    /** Waits for the transactions that hold locks, and admits no new ones meanwhile. */
    public CompletableFuture<Reply<Long>> seal(int group) {
        return call().repeat(
                        () -> router.client(group).submit(new ShardCommand.Seal(), Urgency.AT_ONCE),
                        reply -> Replies.is(reply, StoreError.Locked.class),
                        1);
    }

    /** Linearizable. */
    public CompletableFuture<Reply<List<Member>>> members(int group) {
        return call().retry(
                        () -> router.client(group).query(Caller.NODE, Freshness.LINEARIZABLE, new Query.Describe(0)))
                .thenApply(reply -> reply.map(GroupReport::members));
    }

    /** Empty for a shard that no key divides. */
    public CompletableFuture<Reply<Optional<Bytes>>> median(int group) {
        return call().retry(() -> router.client(group).query(Caller.NODE, Freshness.LINEARIZABLE, new Query.Median()));
    }

    /** Returns a key that divides the recent requests to one replica, if there is one. */
    public CompletableFuture<Reply<Optional<Bytes>>> requestMedian(int group, NodeId node) {
        return router.client(group).query(node, Caller.NODE, Freshness.ANY, new Query.RequestMedian());
    }

    /** @param replicas for each group, one that has all changes up to the revision */
    public record Cut(long revision, Map<Integer, GroupReport> replicas) {}

    /** One revision for several spaces, which includes every acknowledged write. */
    public CompletableFuture<Reply<Cut>> cut(List<Layout.Keyspace> spaces) {
        Call call = call();
        return call.retry(() -> {
            List<Router.Piece> pieces = spaces.stream()
                    .flatMap(space -> router.route(space, KeyRange.ALL).stream())
                    .toList();
            return Replies.then(
                    call.snapshot(pieces),
                    at -> Replies.all(pieces.stream()
                                    .map(piece -> closed(call, piece.group(), at.value()))
                                    .toList())
                            .thenApply(reply -> reply.map(all -> new Cut(
                                    at.value(),
                                    all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))))));
        });
    }

    private static CompletableFuture<Reply<Map.Entry<Integer, GroupReport>>> closed(
            Call call, GroupClient group, long revision) {
        return call.repeat(
                        () -> group.query(Caller.NODE, Freshness.LINEARIZABLE, new Query.Describe(revision)),
                        reply -> Replies.is(reply, StoreError.Locked.class),
                        1)
                .thenApply(reply -> reply.map(report -> Map.entry(group.number, report)));
    }
}
