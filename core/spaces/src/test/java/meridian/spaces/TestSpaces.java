package meridian.spaces;

import static meridian.testkit.Await.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.protocol.CreateSpaceRequest;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.Transaction;
import meridian.testcluster.TestCluster;

/** Uses the spaces of a cluster through the Java API of one node. */
record TestSpaces(TestCluster cluster, int node) {
    Spaces api() {
        return cluster.node(node).services().use(Spaces.class);
    }

    /** Waits until the space is served from its home. All nodes must be up. */
    Store create(CreateSpaceRequest.Builder request) {
        await(
                cluster.runningNodes().size(),
                () -> api().survey().join().regions().stream()
                        .filter(region -> !region.name().isEmpty())
                        .mapToInt(Survey.Region::up)
                        .sum());
        done(() -> api().create(request.build()));
        awaitStatus(
                request.getName(),
                space -> space.groups().stream().allMatch(group -> isSettledIn(group, group.home())));
        return store(request.getName());
    }

    static boolean isSettledIn(GroupStatus group, String region) {
        return group.home().equals(region)
                && (group.paxos() != null || (!group.wanted().isEmpty() && group.ledFromHome()))
                && group.move().isEmpty()
                && group.replicas().stream().allMatch(GroupStatus.Replica::ready);
    }

    SpaceStatus awaitStatus(String name, Predicate<SpaceStatus> condition) {
        return await(
                        "the status of " + name,
                        () -> api().survey().join().spaces().stream()
                                .filter(space -> space.name().equals(name))
                                .findAny(),
                        space -> space.filter(condition).isPresent())
                .orElseThrow();
    }

    Store store(String space) {
        OpenSpaces spaces = new OpenSpaces(cluster.node(node));
        return await(space, () -> spaces.find(space), Optional::isPresent)
                .orElseThrow()
                .as(Caller.ANONYMOUS);
    }

    /** Writes the keys in one transaction, without a retry, and returns its revision. */
    static long put(Store store, Bytes value, String... keys) {
        List<Operation> puts = Stream.of(keys)
                .<Operation>map(key -> Operation.Put.of(Bytes.utf8(key), value))
                .toList();
        return StoreReplies.await(store.transact(new Transaction(List.of(), puts, List.of())))
                .header()
                .revision();
    }

    List<KeyValue> all(String space) {
        return StoreReplies.await(store(space).read(RangeQuery.of(KeyRange.ALL)))
                .value()
                .keyValues();
    }

    /** Writes the keys repeatedly until the action has ended, and returns the revisions. */
    static List<Long> writeDuring(Runnable action, Store store, String... keys) {
        CompletableFuture<?> running = CompletableFuture.runAsync(action, Thread::startVirtualThread);
        List<Long> written = new ArrayList<>();
        while (!running.isDone()) {
            written.add(put(store, Bytes.utf8("v" + written.size()), keys));
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
        running.join();
        return written;
    }

    /** Retries only a request that was valid and not applied, as clients do. */
    static <T> T done(Supplier<CompletableFuture<Reply<T>>> request) {
        Reply<T> reply = await(
                "the request to be applied",
                () -> request.get().join(),
                each -> !(each instanceof Reply.NotApplied<T> failed) || failed.refusal() == Outcome.Refusal.INVALID);
        if (reply instanceof Reply.Done<T> done) {
            return done.value();
        }
        throw new AssertionError(reply);
    }
}
