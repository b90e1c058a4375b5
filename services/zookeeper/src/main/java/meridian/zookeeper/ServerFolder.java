package meridian.zookeeper;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;

/** The node's files for ZooKeeper: {@code data}, and a configuration folder for each server id that the node has had. */
record ServerFolder(Path root, Disk disk) {
    Path data() {
        return root.resolve("data");
    }

    /** The name is lost with the snapshots and logs. */
    String name(Supplier<String> random) {
        if (!disk.exists(nameFile())) {
            disk.replace(nameFile(), Bytes.utf8(random.get()).array());
        }
        return Bytes.wrap(disk.read(nameFile())).toUtf8();
    }

    /** Returns why the server could not start from its files. */
    Optional<String> damage() {
        Path file = current().resolve(ServerApi.DAMAGE_FILE);
        try {
            return disk.exists(file) ? Optional.of(Bytes.wrap(disk.read(file)).toUtf8()) : Optional.empty();
        } catch (UncheckedIOException _) {
            return Optional.empty(); // A server that has just started has deleted it.
        }
    }

    /** Gives up the name, and with it the server's id and vote. The files stay until {@link #prepare} moves them. */
    void abandon() {
        disk.delete(current().resolve(ServerApi.DAMAGE_FILE));
        disk.delete(nameFile());
        disk.forceFolder(current());
    }

    boolean hasSnapshot() {
        return Stream.of(current(), root.resolve("import"))
                .map(disk::list)
                .flatMap(List::stream)
                .anyMatch(file -> String.valueOf(file.getFileName()).startsWith("snapshot."));
    }

    /** For the next recovery. */
    void importSnapshot(long zxid, Iterator<byte[]> content) {
        Path draft = root.resolve("import.new");
        disk.delete(draft);
        disk.createFolders(draft);
        try (Disk.Appender out = disk.create(draft.resolve("snapshot." + Long.toHexString(zxid)))) {
            content.forEachRemaining(out::write);
            out.force();
        }
        rename(draft, "import");
    }

    private Path current() {
        return data().resolve("version-2");
    }

    private Path nameFile() {
        return current().resolve("meridian-disk");
    }

    /**
     * A new server begins empty, since its data may be of another ensemble. The survivor of a recovery keeps its own, or takes what the
     * operator has put into {@code import}. Replaced files stay in {@code replaced}. After a crash, it continues where it stopped.
     *
     * @return the configuration folder
     */
    Path prepare(Ensemble ensemble, int id) {
        Path configuration = root.resolve(
                "server-" + id + "-" + Integer.toHexString(ensemble.secret().hashCode()));
        if (disk.exists(configuration)) {
            return configuration;
        }
        boolean survivor = ensemble.survivor() == id;
        boolean importing = survivor && !disk.list(root.resolve("import")).isEmpty();
        // This marker keeps a partly copied import from being taken for the old files.
        Path cleared = root.resolve("cleared-for-" + configuration.getFileName());
        if ((!survivor || importing) && !disk.exists(cleared)) {
            moveToReplaced();
            disk.createFolders(cleared);
        }
        if (importing) {
            copyImport();
        }
        // The operator has accepted that a survivor may lack transactions.
        disk.delete(current().resolve(ServerApi.SYNCED_FILE));
        disk.delete(current().resolve(ServerApi.DAMAGE_FILE));
        disk.createFolders(configuration);
        disk.delete(cleared);
        return configuration;
    }

    private void moveToReplaced() {
        Path draft = root.resolve("replaced.new");
        for (Path file : dataFiles(current())) {
            disk.createFolders(draft);
            disk.rename(file, draft.resolve(file.getFileName()));
        }
        if (disk.exists(draft)) {
            disk.forceFolder(current());
            rename(draft, "replaced");
        }
    }

    private void copyImport() {
        dataFiles(current()).forEach(disk::delete);
        for (Path file : dataFiles(root.resolve("import"))) {
            try (Disk.Appender copy = disk.create(current().resolve(file.getFileName()))) {
                disk.copy(file, copy::write);
                copy.force();
            }
        }
        disk.forceFolder(current());
        rename(root.resolve("import"), "imported");
    }

    private List<Path> dataFiles(Path folder) {
        return disk.list(folder).stream()
                .filter(file -> !file.endsWith(nameFile().getFileName()))
                .toList();
    }

    /** Durably gives a folder the name of another one, which is deleted. */
    private void rename(Path folder, String name) {
        disk.forceFolder(folder);
        disk.delete(root.resolve(name));
        disk.rename(folder, root.resolve(name));
        disk.forceFolder(root);
    }
}
