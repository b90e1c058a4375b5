package meridian.store.state;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.store.apply.State;
import meridian.store.rocks.Database;
import meridian.store.rocks.ManifestChecksum;
import meridian.store.rocks.StorageConfig;

/** One state, from its opening until a snapshot from another node replaces it. */
final class Generation {

    private final Database database;
    private final Applier applier;
    private final HistoryCompactor compactor;
    private final Durability durability;
    private volatile View view;

    private Generation(Durability durability, Applier applier) {
        this.database = applier.database();
        this.durability = durability;
        this.applier = applier;
        durability.opened(applier.state().applied());
        this.view = new View(database, applier.state(), applier.access(), applier.shard());
        this.compactor = new HistoryCompactor(database, applier.shard().range(), this::publish);
        compactor.sweepBefore(applier.state().compacted());
    }

    /**
     * Opens a state.
     *
     * @param verifiedBytesMax the size up to which every byte of it is checked
     * @param whenClosed run once the files are no longer in use
     */
    static Generation open(
            Disk disk,
            StateFolders folders,
            Path folder,
            StorageConfig config,
            int newestFeatureLevel,
            long verifiedBytesMax,
            Runnable whenClosed) {
        ManifestChecksum.check(disk, folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> {
            if (database.tableBytes() <= verifiedBytesMax) {
                database.verify();
            }
            Durability durability = new Durability(disk, folders, database);
            return new Generation(durability, new Applier(database, durability, newestFeatureLevel));
        });
    }

    /**
     * Creates a state: an empty one, or from a checkpoint that this process has just put into the folder.
     *
     * @param shard is present for the first state of a shard
     */
    static Generation create(
            Disk disk,
            StateFolders folders,
            Path folder,
            StorageConfig config,
            int newestFeatureLevel,
            Optional<StoreMachine.Seed> shard,
            Runnable whenClosed) {
        disk.createFolders(folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> {
            Durability durability = new Durability(disk, folders, database);
            Applier applier = new Applier(database, durability, newestFeatureLevel);
            shard.ifPresent(seed -> {
                if (seed.parents().size() > 1) {
                    try (View lower = seed.parents().getFirst().view();
                            View upper = seed.parents().getLast().view()) {
                        applier.merge(seed.range(), lower, upper);
                        // A very large value is written in steps.
                        durability.entryWritten();
                    } finally {
                        durability.entryEnded();
                    }
                } else {
                    applier.found(seed.range());
                }
                database.flush();
            });
            return new Generation(durability, applier);
        });
    }

    private static Generation closeOnFailure(Database database, Supplier<Generation> open) {
        try {
            return open.get();
        } catch (RuntimeException e) {
            database.release();
            throw e;
        }
    }

    Database database() {
        return database;
    }

    /** Changes the state, and makes that visible. */
    synchronized <T> T change(Function<Applier, T> change) {
        try {
            T result = change.apply(applier);
            durability.entryWritten();
            publish();
            return result;
        } finally {
            durability.entryEnded();
        }
    }

    void update(Consumer<Applier> change) {
        change(each -> {
            change.accept(each);
            return each;
        });
    }

    State state() {
        return view.state();
    }

    /** The newest view, to be closed by the caller; it may already be closed if the generation has been replaced. */
    View view() {
        return view;
    }

    private synchronized void publish() {
        View before = view;
        View next = new View(database, applier.state(), applier.access(), applier.shard());
        view = next;
        before.close();
        if (next.compactedRevision() > before.compactedRevision()) {
            compactor.sweepBefore(next.compactedRevision());
        }
    }

    Durability durability() {
        return durability;
    }

    void persist() {
        durability.persist(() -> state().applied());
    }

    /** Releases the database, which closes when its last view is closed. */
    void close() {
        compactor.close();
        applier.close();
        view.close();
        database.release();
    }
}
