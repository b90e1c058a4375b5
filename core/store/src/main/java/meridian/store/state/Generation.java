package meridian.store.state;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.Disk;
import meridian.base.KeyRange;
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
        this.compactor = HistoryCompactor.start(
                database, applier.state().compacted(), applier.shard().range(), this::publish);
    }

    /**
     * Opens a state and checks every byte of it.
     *
     * @param whenClosed run once the files are no longer in use
     */
    static Generation open(
            Disk disk,
            StateFolders folders,
            Path folder,
            StorageConfig config,
            int newestFeatureLevel,
            Runnable whenClosed) {
        ManifestChecksum.check(disk, folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> {
            database.verify();
            Durability durability = new Durability(disk, folders, database);
            return new Generation(durability, new Applier(database, durability, newestFeatureLevel));
        });
    }

    /**
     * Creates a state: an empty one, or from a checkpoint that this process has just put into the folder.
     *
     * @param shard the range, if it is the first state of a shard
     */
    static Generation create(
            Disk disk,
            StateFolders folders,
            Path folder,
            StorageConfig config,
            int newestFeatureLevel,
            Optional<KeyRange> shard,
            Runnable whenClosed) {
        disk.createFolders(folder);
        Database database = Database.open(folder, config, whenClosed);
        return closeOnFailure(database, () -> {
            Durability durability = new Durability(disk, folders, database);
            Applier applier = new Applier(database, durability, newestFeatureLevel);
            shard.ifPresent(range -> {
                applier.found(range);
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
