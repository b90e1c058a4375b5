package meridian.cli.restore;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.function.UnaryOperator;
import meridian.base.Disk;
import meridian.command.Failure;
import meridian.etcd.snapshot.EtcdSnapshot;
import meridian.etcd.snapshot.EtcdSnapshotWriter;
import meridian.server.Refusal;
import meridian.store.rocks.BrokenSnapshot;
import meridian.store.rocks.SnapshotArchive;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.ContentImport;
import meridian.store.state.StoreMachine;

/** A snapshot file: a Meridian archive or an etcd snapshot. */
public record SnapshotFile(Disk disk, Path file) {
    /** Returns the absolute path of a file that the user named, or throws {@link Failure} if it does not exist. */
    public static Path existing(Path file, Disk disk) {
        Path absolute = file.toAbsolutePath();
        if (!disk.exists(absolute)) {
            throw new Failure("There is no file " + absolute + ".");
        }
        return absolute;
    }

    public boolean isFromEtcd() {
        return EtcdSnapshot.isOne(disk, file);
    }

    /** Reads the whole file and throws if it is corrupt. */
    public void check() {
        if (isFromEtcd()) {
            new EtcdSnapshot(disk, file).check();
        } else {
            new SnapshotArchive(disk).check(file);
        }
    }

    /** Reads a whole etcd snapshot and counts its content. */
    public SnapshotContent etcdContent() {
        SnapshotContent content = new SnapshotContent();
        new EtcdSnapshot(disk, file).read(content);
        return content;
    }

    /**
     * Fills a state that is still empty.
     *
     * @param scratch a folder that does not exist yet, and will not exist afterwards
     */
    void into(StoreMachine machine, Path scratch) {
        if (isFromEtcd()) {
            try {
                new EtcdSnapshot(disk, file).read(new ContentImport(machine));
            } catch (ContentImport.Contradiction e) {
                throw new BrokenSnapshot(file, String.valueOf(e.getMessage()));
            }
        } else {
            new SnapshotArchive(disk).extract(file, scratch);
            requireKey(
                    StoreMachine.dataKeyId(scratch, disk), machine.encryption().keyId());
            machine.install(scratch);
        }
    }

    private static void requireKey(String ofSnapshot, String ofTarget) {
        UnaryOperator<String> described = id -> id.isEmpty() ? "is not encrypted" : "has data key " + id;
        Refusal.unless(
                ofSnapshot.equals(ofTarget),
                REFUSED,
                "The snapshot " + described.apply(ofSnapshot) + ", but the target " + described.apply(ofTarget)
                        + ". Only `meridian backup restore` can change the encryption.");
    }

    /** Exports the content as a snapshot for {@code etcdctl snapshot restore}. */
    public void exportForEtcd(Path target) {
        Path folder = target.resolveSibling(target.getFileName() + ".state");
        disk.delete(folder);
        disk.createPrivateFolder(folder);
        try (StoreMachine machine = StoreMachine.open(folder.resolve("store"), StorageConfig.DEFAULT, disk);
                EtcdSnapshotWriter writer = new EtcdSnapshotWriter(disk, target)) {
            into(machine, folder.resolve("extracted"));
            machine.export(writer);
        } finally {
            disk.delete(folder);
        }
    }
}
