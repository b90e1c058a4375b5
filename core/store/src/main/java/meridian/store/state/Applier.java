package meridian.store.state;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.AccessOverlay;
import meridian.base.Bytes;
import meridian.base.Invariant;
import meridian.base.KeyRange;
import meridian.raft.Command;
import meridian.raft.Entry;
import meridian.raft.Position;
import meridian.server.Refusal;
import meridian.store.WatchEvent;
import meridian.store.apply.CommandRunner;
import meridian.store.apply.DedupOverlay;
import meridian.store.apply.DedupSessions;
import meridian.store.apply.Rewind;
import meridian.store.apply.ShardOverlay;
import meridian.store.apply.ShardState;
import meridian.store.apply.State;
import meridian.store.apply.StateCounters;
import meridian.store.apply.WriteOverlay;
import meridian.store.log.StoreCommand;
import meridian.store.rocks.AccessRows;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;
import meridian.store.rocks.Database;
import meridian.store.rocks.Scan;
import meridian.store.rocks.Stored;

/** Applies entries to one database. Confined to the apply thread. */
final class Applier implements AutoCloseable {
    /** Initial batch capacity besides the commands, which the history roughly doubles: avoids repeated growth. */
    private static final int BATCH_BYTES_USUAL = 16 * 1024;

    /** The position of a shard's first state. Its log starts behind it, so later members get a snapshot. */
    private static final Position FOUNDED = new Position(1, 1);

    private final Database database;
    private final Durability durability;
    private final int newestFeatureLevel;
    private final Stored stored;
    private DedupSessions sessions;
    private ShardState shard;
    private State state;
    private Access access;

    /** @throws Refusal if the state may contain data that only a newer version supports */
    Applier(Database database, Durability durability, int newestFeatureLevel) {
        this.database = database;
        this.durability = durability;
        this.newestFeatureLevel = newestFeatureLevel;
        this.stored = Stored.writing(database);
        this.state = known(State.read(stored));
        this.access = AccessRows.read(stored);
        this.sessions = DedupSessions.read(stored);
        this.shard = ShardOverlay.read(stored);
    }

    /** Continuing with unknown commands would make this replica diverge. */
    private State known(State next) {
        if (next.featureLevel() > newestFeatureLevel) {
            throw new Refusal(
                    REFUSED,
                    "The cluster uses feature level " + next.featureLevel() + ", and this version of Meridian knows "
                            + newestFeatureLevel + ". Start a newer version.");
        }
        return next;
    }

    Database database() {
        return database;
    }

    State state() {
        return state;
    }

    Access access() {
        return access;
    }

    ShardState shard() {
        return shard;
    }

    /** Turns an empty or a sealed state into the first state of a shard. The result is the same on all replicas. */
    void found(KeyRange range) {
        Invariant.check(
                shard.sealed() || state.equals(State.EMPTY), "a shard would start from a state that can change");
        BatchBuilder batch = database.batch(BATCH_BYTES_USUAL);
        try (Scan scan = stored.sweep(ColumnFamily.SESSIONS)) {
            for (; scan.isValid(); scan.next()) {
                batch.delete(ColumnFamily.SESSIONS, scan.key());
            }
        }
        stored.deleteOutside(range, batch);
        StateCounters counters = new StateCounters(state);
        counters.leaveGroup();
        resetShard(Optional.of(range), counters.state(FOUNDED), batch);
        sessions = DedupSessions.read(stored);
    }

    /**
     * Turns an empty state into the first state of a shard that replaces two sealed ones. Their changes are written again, because both may
     * have used the same revision and sequence number. The result is the same on all replicas.
     */
    void merge(KeyRange range, View lower, View upper) {
        Invariant.check(
                lower.shard().sealed() && upper.shard().sealed(), "a shard would start from a state that can change");
        long compacted = Math.max(lower.compactedRevision(), upper.compactedRevision());
        try (RetainedChanges one = lower.retainedChanges(compacted);
                RetainedChanges other = upper.retainedChanges(compacted)) {
            Stream.generate(() -> RetainedChanges.nextBatch(one, other))
                    .takeWhile(changes -> !changes.isEmpty())
                    .forEach(changes -> load(new Position(1, state.applied().index() + 1), changes));
        }
        BatchBuilder batch = database.batch(BATCH_BYTES_USUAL);
        Access newer = lower.access().revision() >= upper.access().revision() ? lower.access() : upper.access();
        AccessRows.write(access, newer, batch);
        access = newer;
        StateCounters counters = new StateCounters(state);
        counters.continueAfter(lower.state());
        counters.continueAfter(upper.state());
        resetShard(Optional.of(range), counters.state(FOUNDED), batch);
    }

    /** See {@link StoreMachine#rewind}. */
    void rewind(long revision) {
        StateCounters counters = new StateCounters(state);
        Rewind.run(database, counters, shard.range().orElse(KeyRange.ALL), revision);
        resetShard(shard.range(), counters.state(state.applied()), database.batch(BATCH_BYTES_USUAL));
    }

    private void resetShard(Optional<KeyRange> range, State next, BatchBuilder batch) {
        ShardOverlay draft = new ShardOverlay(shard, batch);
        draft.reset(range);
        commit(next, batch);
        shard = draft.now();
    }

    record Applied(List<Bytes> responses, AppliedListener.Changes changes, Optional<StoreCommand.Checksum> checksum) {}

    /** @param withPrevious include previous values in the events */
    Applied apply(Entry entry, boolean withPrevious) {
        checkOrder(entry.position());
        BatchBuilder batch = database.batch(BATCH_BYTES_USUAL);
        try (WriteOverlay overlay = overlay(batch, withPrevious)) {
            return apply(entry, overlay, batch, withPrevious);
        }
    }

    private WriteOverlay overlay(BatchBuilder batch, boolean withPrevious) {
        return WriteOverlay.ofEntry(stored, batch, state, database.heap(), withPrevious, () -> {
            durability.beforeStep();
            database.write(batch);
        });
    }

    private Applied apply(Entry entry, WriteOverlay overlay, BatchBuilder batch, boolean withPrevious) {
        AccessOverlay accessDraft = new AccessOverlay(access);
        DedupOverlay dedup = new DedupOverlay(sessions, batch, entry.position().index());
        ShardOverlay shardDraft = new ShardOverlay(shard, batch);
        CommandRunner runner = new CommandRunner(
                overlay, accessDraft, dedup, shardDraft, entry.position().term());
        List<Bytes> responses = run(entry, overlay, dedup, runner);
        shard = shardDraft.now();
        overlay.finish();
        if (accessDraft.hasChanged()) {
            AccessRows.write(access, accessDraft.now(), batch);
        }
        commit(known(overlay.counters().state(entry.position())), batch);
        access = accessDraft.now();
        AppliedListener.Changes changes = new AppliedListener.Changes(
                state.revision(),
                entry.position().term(),
                overlay.events(),
                withPrevious,
                overlay.leases().granted(),
                overlay.leases().ended());
        return new Applied(responses, changes, runner.checksum());
    }

    /** Imports changes of another store. The first ones may continue the last revision of the previous call. */
    void load(Position position, List<WatchEvent> changes) {
        checkOrder(position);
        BatchBuilder batch = database.batch(BATCH_BYTES_USUAL);
        try (WriteOverlay overlay = overlay(batch, false)) {
            for (WatchEvent change : changes) {
                if (change.revision() != overlay.writing()) {
                    overlay.beginAt(change.revision());
                }
                switch (change.kind()) {
                    case PUT -> overlay.put(change.keyValue());
                    case DELETE -> overlay.importDeletion(change.keyValue().key());
                }
            }
            overlay.finish();
            commit(overlay.counters().state(position), batch);
        }
    }

    private static List<Bytes> run(Entry entry, WriteOverlay overlay, DedupOverlay dedup, CommandRunner runner) {
        List<Bytes> responses = new ArrayList<>(entry.commands().size());
        long timestamp = entry.timestamp().bits();
        for (Command command : entry.commands()) {
            overlay.begin(timestamp++);
            responses.add(dedup.once(command, runner));
        }
        dedup.finish();
        return responses;
    }

    void skip(Position position) {
        checkOrder(position);
        commit(state.at(position), database.batch(BATCH_BYTES_USUAL));
    }

    private void commit(State next, BatchBuilder batch) {
        next.write(batch, state);
        database.write(batch);
        state = next;
    }

    private void checkOrder(Position position) {
        Invariant.check(
                position.index() > state.applied().index(),
                "entry %s comes after %s was applied",
                position,
                state.applied());
    }

    @Override
    public void close() {
        stored.close();
    }
}
