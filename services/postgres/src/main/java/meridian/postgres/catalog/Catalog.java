package meridian.postgres.catalog;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.cluster.SystemState;
import meridian.cluster.Table;
import meridian.postgres.failover.PlannedRestart;
import meridian.postgres.failover.Position;
import meridian.server.Refusal;

/** The component's rows in the system state. Reads are from the local replica. */
public final class Catalog {
    private static final String DATABASES = "databases/";
    private static final String BACKUPS = "backups/";

    private final SystemState state;

    public Catalog(SystemState state) {
        this.state = state;
    }

    /** Returns the cancel action. */
    public Runnable watch(Runnable listener) {
        return state.watch(DATABASES, listener);
    }

    private JsonRow<Database> row(String name) {
        return new JsonRow<>(state, DATABASES + name, Database.class);
    }

    public List<Database> all() {
        return List.copyOf(row("").below().values());
    }

    public Optional<Database> find(String name) {
        return row(name).get();
    }

    /** Empty once it is deleted. */
    public Optional<Database> current(Database database) {
        return find(database.name()).filter(found -> found.id().equals(database.id()));
    }

    public Database require(String name) {
        return find(name).orElseThrow(() -> missing(name));
    }

    private static Refusal missing(String name) {
        return Refusal.notFound("database", name);
    }

    public void create(Database database, int limit) {
        state.update(txn -> add(txn, database, limit));
        // The caller reads this node's replica next, which may not have the new row yet.
        state.catchUp();
    }

    private void add(Table.Txn txn, Database database, int limit) {
        Refusal.unless(
                row(database.name()).get(txn).isEmpty(),
                REFUSED,
                "Database \"" + database.name() + "\" already exists.");
        Refusal.unless(
                txn.scan(KeyRange.prefix(Bytes.utf8(DATABASES)), limit).size() < limit,
                REFUSED,
                "postgres.databases-max allows " + limit + " databases.");
        row(database.name()).put(txn, database);
    }

    public Database update(String name, UnaryOperator<Database> change) {
        return state.transact(txn -> {
            Database next = change.apply(row(name).get(txn).orElseThrow(() -> missing(name)));
            row(name).put(txn, next);
            return next;
        });
    }

    /** Returns false if the row has changed. */
    public boolean replace(Database before, Database after) {
        return replace(before, after, _ -> {});
    }

    /** Replaces a database's row and forgets its {@link #committed} position. Returns false if the row has changed. */
    public boolean replaceWithLoss(Database before, Database after) {
        return replace(before, after, committedRow(before.id())::delete);
    }

    private boolean replace(Database before, Database after, Consumer<Table.Txn> also) {
        return state.transact(txn -> {
            boolean unchanged = row(before.name()).get(txn).equals(Optional.of(before));
            if (unchanged) {
                row(before.name()).put(txn, after);
                also.accept(txn);
            }
            return unchanged;
        });
    }

    /** Erases it at once. */
    public void delete(String name) {
        state.update(txn -> {
            erase(txn, row(name).get(txn).orElseThrow(() -> missing(name)).id());
            row(name).delete(txn);
        });
    }

    private void erase(Table.Txn txn, String id) {
        retainedRow(id).delete(txn);
        requests(id).delete(txn);
        plannedRestart(id).delete(txn);
        committedRow(id).delete(txn);
        trialRestoreRow(id).delete(txn);
        txn.delete(KeyRange.prefix(Bytes.utf8(BACKUPS + id + "/")));
        tombstone(id).put(txn, false);
    }

    private JsonRow<Retained> retainedRow(String id) {
        return new JsonRow<>(state, "retained/" + id, Retained.class);
    }

    /** Returns the newest first. */
    public List<Retained> retained() {
        return retainedRow("").below().values().stream()
                .sorted(Comparator.comparingLong(Retained::sinceMillis).reversed())
                .toList();
    }

    /** Deletes a database, but keeps its files. One that has never had a primary has none worth keeping. */
    public void retain(String name, long nowMillis, Duration time) {
        state.update(txn -> {
            retain(txn, row(name).get(txn).orElseThrow(() -> missing(name)), nowMillis, time);
            row(name).delete(txn);
        });
    }

    private void retain(Table.Txn txn, Database database, long nowMillis, Duration time) {
        if (database.topology().isNew()) {
            erase(txn, database.id());
        } else {
            retainedRow(database.id()).put(txn, new Retained(database, nowMillis, nowMillis + time.toMillis()));
        }
    }

    /**
     * Puts a new or a retained database in the place of another, which is retained.
     *
     * @return false if one of them has changed
     */
    public boolean swap(Database present, Database next, long nowMillis, Duration time) {
        boolean isDone = state.transact(txn -> {
            if (!row(present.name()).get(txn).equals(Optional.of(present))
                    || (!next.topology().isNew()
                            && retainedRow(next.id()).get(txn).isEmpty())) {
                return false;
            }
            retain(txn, present, nowMillis, time);
            retainedRow(next.id()).delete(txn);
            row(next.name()).put(txn, next);
            return true;
        });
        state.catchUp();
        return isDone;
    }

    public void undelete(Database database, int limit) {
        state.update(txn -> {
            Refusal.unless(retainedRow(database.id()).get(txn).isPresent(), REFUSED, "It has just been erased.");
            retainedRow(database.id()).delete(txn);
            add(txn, database, limit);
        });
        state.catchUp();
    }

    /** Erases the retained databases that meet a condition, unless another one is being made of them. */
    public void purge(Predicate<Retained> wanted) {
        for (Retained each : retained()) {
            String id = each.database().id();
            if (wanted.test(each) && !isRestoreSource(id)) {
                state.update(txn -> {
                    if (retainedRow(id).get(txn).equals(Optional.of(each))) {
                        erase(txn, id);
                    }
                });
            }
        }
    }

    private JsonRow<Position> committedRow(String id) {
        return new JsonRow<>(state, "committed/" + id, Position.class);
    }

    /** Returns a position that a quorum of the replicas has had. No replica that lacks it is elected. */
    public Position committed(String id) {
        return committedRow(id).get().orElse(Position.UNKNOWN);
    }

    /** Does nothing if the database has changed, since the operator may have given that position up. */
    public void recordCommitted(Database database, Position position) {
        state.update(txn -> {
            if (row(database.name()).get(txn).equals(Optional.of(database))) {
                committedRow(database.id()).put(txn, position);
            }
        });
    }

    public JsonRow<PlannedRestart> plannedRestart(String id) {
        return new JsonRow<>(state, "planned-restarts/" + id, PlannedRestart.class);
    }

    private JsonRow<Boolean> tombstone(String id) {
        return new JsonRow<>(state, "deleted/" + id, Boolean.class);
    }

    /**
     * By the ids of deleted databases, whether their archives are deleted too. A missing row is no reason to delete data: the store
     * may have been restored from an older snapshot.
     */
    public Map<String, Boolean> tombstones() {
        return tombstone("").below();
    }

    public void archiveDeleted(String id) {
        state.update(txn -> tombstone(id).put(txn, true));
    }

    /** Whether another database is being restored from its archive, or upgraded from its files. */
    public boolean isRestoreSource(String id) {
        return all().stream().anyMatch(each -> each.needs(id));
    }

    private JsonRow<Backup> backup(String id, String backup) {
        return new JsonRow<>(state, BACKUPS + id + "/" + backup, Backup.class);
    }

    /** The oldest first. */
    public List<Backup> backups(String id) {
        return List.copyOf(backup(id, "").below().values());
    }

    /** Fails if the epoch is over: a later primary deletes the backups that it finds incomplete. */
    public void addBackup(Database database, Backup backup) {
        state.update(txn -> {
            Refusal.unless(
                    row(database.name())
                            .get(txn)
                            .filter(now -> now.id().equals(database.id())
                                    && now.topology().epoch()
                                            == database.topology().epoch())
                            .isPresent(),
                    REFUSED,
                    "The primary changed during the backup.");
            backup(database.id(), backup.id()).put(txn, backup);
        });
    }

    public void removeBackup(String id, Backup backup) {
        state.update(backup(id, backup.id())::delete);
    }

    private JsonRow<TrialRestore> trialRestoreRow(String id) {
        return new JsonRow<>(state, "trial-restores/" + id, TrialRestore.class);
    }

    public Optional<TrialRestore> trialRestore(String id) {
        return trialRestoreRow(id).get();
    }

    /** Does nothing once the database is deleted. */
    public void recordTrialRestore(Database database, TrialRestore result) {
        state.update(txn -> {
            if (row(database.name())
                    .get(txn)
                    .filter(now -> now.id().equals(database.id()))
                    .isPresent()) {
                trialRestoreRow(database.id()).put(txn, result);
            }
        });
        state.catchUp();
    }

    private JsonRow<Long> requests(String id) {
        return new JsonRow<>(state, "backup-requests/" + id, Long.class);
    }

    public long lastBackupRequest(String id) {
        return requests(id).get().orElse(0L);
    }

    public long requestBackup(String id) {
        return state.transact(txn -> {
            long number = requests(id).get(txn).orElse(0L) + 1;
            requests(id).put(txn, number);
            return number;
        });
    }
}
