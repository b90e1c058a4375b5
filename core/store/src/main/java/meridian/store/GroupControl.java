package meridian.store;

import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Randomness;
import meridian.base.Timestamp;
import meridian.raft.Command;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.store.apply.CatalogueRows;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.shard.ReplicaServer;
import meridian.store.state.AppliedListener;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/** Node-internal control of one of several stores. Not exposed to clients. */
public final class GroupControl {
    private final ReplicatedStore store;
    private final StoreEngine engine;

    GroupControl(ReplicatedStore store, StoreEngine engine) {
        this.store = store;
        this.engine = engine;
    }

    public Store store() {
        return store;
    }

    /** The only one that sees {@link SystemKeys}. */
    public Store storeWithSystemKeys() {
        return store.withSystemKeys();
    }

    /** Creates the server of routed requests for this replica. */
    public ReplicaServer newServer() {
        return new ReplicaServer(
                store, engine.machine, engine.replicator, engine.reader, engine.threads, engine.ticker);
    }

    public StoreMachine machine() {
        return engine.machine;
    }

    /** @param listener is called on the thread that applies the log, and must not block */
    public void onSealed(Runnable listener) {
        engine.onChange(() -> engine.machine.shard().sealed(), listener);
    }

    /** Passes a read barrier, which makes {@link Store#age} small. */
    public CompletableFuture<Reply<Boolean>> catchUp() {
        return engine.reader.linearizable(true, view -> new Reply.Done<>(true, Reader.header(view)));
    }

    /** As far as this node has applied it. */
    public CatalogueRows catalogue() {
        return engine.machine.catalogue();
    }

    /** @param listener is called on the thread that applies the log, and must not block */
    public void onCatalogueChange(Runnable listener) {
        engine.onChange(() -> catalogue().version(), listener);
    }

    /** @param listener is called on the thread that applies the log, and must not block */
    public void onAccessChange(Runnable listener) {
        engine.onChange(() -> access().revision(), listener);
    }

    /** @param listener is called on the thread that applies the log, and must not block */
    public void onFeatureLevelChange(Runnable listener) {
        engine.onChange(this::featureLevel, listener);
    }

    /** @param listener must not block */
    public void onRoleChange(Runnable listener) {
        engine.machine.listen(new AppliedListener() {
            @Override
            public void applied(Changes changes) {}

            @Override
            public void replaced() {}

            @Override
            public void roleChanged(Role role, long term) {
                listener.run();
            }
        });
    }

    /** Revokes a login token on this node. Returns whether it was valid. */
    public boolean logOut(String token) {
        return engine.logins.tokens().revoke(token, access());
    }

    /** Creates this node's owner's secret. From then on, changes of users and roles require it while access control is off. */
    public String issueOwnerSecret() {
        return engine.logins.tokens().issueOwnerSecret();
    }

    public boolean isOwnerSecret(String text) {
        return engine.logins.tokens().isOwnerSecret(text);
    }

    /** Makes this store use another's record of login tokens, so that a logout applies to both. */
    public void shareTokensOf(GroupControl other) {
        engine.logins.useTokens(other.engine.logins.tokens());
    }

    /** Compare-and-set; completes with false if the catalogue has changed. */
    public CompletableFuture<Reply<Boolean>> changeCatalogue(long expectedVersion, SortedMap<Bytes, Bytes> rows) {
        return store.submit(new StoreCommand.ChangeCatalogue(expectedVersion, rows), ResultCodec.NUMBER)
                .thenApply(reply -> reply.map(set -> set == 1));
    }

    /** As far as this node has applied it. */
    public Access access() {
        return engine.machine.access();
    }

    public CompletableFuture<Reply<Long>> adopt(Access access) {
        return store.submit(new StoreCommand.AdoptAccess(access), ResultCodec.NUMBER);
    }

    /**
     * @param spread runs before a change of users or roles is acknowledged; completes with whether all other stores
     *     have it
     */
    public void afterAccessChanges(Supplier<CompletableFuture<Boolean>> spread) {
        engine.accessChanged = spread;
    }

    /** Reloads the quota and the history retention. They apply while this node is the leader. */
    public void reload(StoreConfig config) {
        engine.housekeeper.reload(config);
    }

    /**
     * Raises the feature level, unless a member does not respond or does not support it. Returns the effective level.
     */
    public CompletableFuture<Reply<Long>> raiseFeatureLevel(int level) {
        return engine.replicator
                .commonFeatureLevel()
                .exceptionally(_ -> 0)
                .thenCompose(common -> common >= level
                        ? adoptFeatureLevel(level)
                        : CompletableFuture.completedFuture(Reply.notApplied(
                                Outcome.Refusal.INVALID,
                                common == 0 ? "a member does not respond" : "a member still runs an older version")));
    }

    /** Adopts a level that all members are known to support, such as the system group's. */
    public CompletableFuture<Reply<Long>> adoptFeatureLevel(int level) {
        return store.submit(new StoreCommand.RaiseFeatureLevel(level), ResultCodec.NUMBER);
    }

    /** Makes a voter a learner. It keeps its replica, and goes on serving. */
    public CompletableFuture<Reply<Store.Members>> demote(NodeId node) {
        return engine.members.change(new Replicator.MemberChange.Demote(node), engine.machine.unstarted());
    }

    /** Gives a member the addresses of another. All members must support {@code FeatureLevel.UPKEEP}. */
    public CompletableFuture<Reply<Store.Members>> move(Member member, Member to) {
        return engine.members.update(member.peer(), member.at(to), engine.machine.unstarted());
    }

    /** Takes back the permission to join at this address. A member that has joined there stays. */
    public CompletableFuture<Reply<Store.Members>> forgetReservation(Address peer) {
        return engine.members.forget(peer);
    }

    /** See {@link Replicator#continueAlone}. Returns whether this node leads the group alone by now. */
    public boolean continueAlone(Randomness randomness) throws InterruptedException, ExecutionException {
        engine.replicator.continueAlone(randomness);
        Replicator.Status status = engine.replicator.status();
        return status.role() == Role.LEADER && status.members().size() == 1;
    }

    /** Returns the time of the newest write that this node has applied, in Unix milliseconds; 0 if there is none. */
    public long lastWriteMillis() {
        try (View view = engine.machine.view()) {
            return new Timestamp(view.revision()).unixMillis();
        }
    }

    public int featureLevel() {
        return engine.machine.featureLevel();
    }

    /** Has each replica compute a checksum, and returns the log index for {@link StoreMachine#checksumAt}. All members must support it. */
    public CompletableFuture<Outcome<Long>> requestChecksums(long bytesPerSecond) {
        return engine.replicator
                .submit(Command.sessionless(StoreCodec.encode(new StoreCommand.Checksum(bytesPerSecond))))
                .thenApply(outcome -> outcome.map(applied -> applied.position().index()));
    }

    /** See {@link Replicator#rebuildFrom}. */
    public void rebuildFrom(NodeId source) throws InterruptedException, ExecutionException {
        engine.replicator.rebuildFrom(source);
    }
}
