package meridian.testcluster;

import static meridian.testkit.Await.until;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.base.ProgressMark;
import meridian.raft.RaftConfig;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.Transaction;

/** The keys of a space, for a {@link DamageTrial}. */
public final class StoreKeys implements DamageTrial.Resource {
    private final TestCluster cluster;
    private final String folder;
    private final IntFunction<Optional<Store>> stores;
    private final IntToLongFunction applied;

    /**
     * @param folder the one in a node's data folder that has the space's files
     * @param stores returns the space on a node, if that serves it
     * @param applied returns the last log index that a node has applied
     */
    public StoreKeys(
            TestCluster cluster, String folder, IntFunction<Optional<Store>> stores, IntToLongFunction applied) {
        this.cluster = cluster;
        this.folder = folder;
        this.stores = stores;
        this.applied = applied;
    }

    /** The write is retried after a restart's election. That is safe, since it always has the same value. */
    @Override
    public void write(int node, String key) {
        Transaction put = Transaction.of(Operation.Put.of(Bytes.utf8(key), Bytes.utf8(key)));
        until(key + " is written", () -> {
            Optional<Store> store = stores.apply(node);
            return store.isPresent() && store.get().transact(put).join() instanceof Reply.Done<?>;
        });
    }

    @Override
    public Optional<List<String>> read(int node) {
        Optional<Store> store = stores.apply(node);
        RangeQuery query = RangeQuery.of(KeyRange.prefix(Bytes.utf8("key-")));
        if (store.isPresent() && store.get().read(query).join() instanceof Reply.Done<Result.Read> done) {
            return Optional.of(done.value().keyValues().stream()
                    .map(row -> row.key().toUtf8())
                    .toList());
        }
        return Optional.empty();
    }

    /** A Raft group records its commits shortly after it has applied them. A Paxos space has no such file. */
    @Override
    public boolean isIdle(int node) {
        Path raft = cluster.dataFolder(node).resolve(folder).resolve("raft");
        long recorded = new ProgressMark(Machine.disk(), RaftConfig.commitFile(raft))
                .read()
                .map(ProgressMark.Progress::position)
                .orElse(-1L);
        return !Machine.disk().exists(raft) || recorded >= applied.applyAsLong(node);
    }
}
