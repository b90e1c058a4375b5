package meridian.zookeeper;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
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

    boolean hasSnapshot() {
        return Stream.of(data().resolve("version-2"), root.resolve("import"))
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
        disk.forceFolder(draft);
        disk.delete(root.resolve("import"));
        disk.rename(draft, root.resolve("import"));
        disk.forceFolder(root);
    }

    private Path nameFile() {
        return data().resolve("version-2/meridian-disk");
    }

    /**
     * A new server begins empty, since its data may be of another ensemble. The survivor of a recovery keeps its own, or takes what the
     * operator has put into {@code import}. Replaced files stay in {@code replaced}.
     *
     * @return the configuration folder
     */
    Path prepare(Ensemble ensemble, int id) {
        Path configuration = root.resolve(
                "server-" + id + "-" + Integer.toHexString(ensemble.secret().hashCode()));
        Path imported = root.resolve("import");
        if (!disk.exists(configuration)) {
            if (ensemble.survivor() != id) {
                replaceWith(List.of());
            } else if (!disk.list(imported).isEmpty()) {
                replaceWith(disk.list(imported));
                disk.delete(root.resolve("imported"));
                disk.rename(imported, root.resolve("imported"));
            }
            disk.createFolders(configuration);
        }
        return configuration;
    }

    private void replaceWith(List<Path> files) {
        Path current = data().resolve("version-2");
        Path replaced = root.resolve("replaced");
        List<Path> old = disk.list(current).stream()
                .filter(file -> !file.equals(nameFile()))
                .toList();
        if (!old.isEmpty()) {
            disk.delete(replaced);
            disk.createFolders(replaced);
            old.forEach(file -> disk.rename(file, replaced.resolve(file.getFileName())));
        }
        files.stream().filter(file -> !file.endsWith(nameFile().getFileName())).forEach(file -> {
            try (Disk.Appender copy = disk.create(current.resolve(file.getFileName()))) {
                disk.copy(file, copy::write);
                copy.force();
            }
        });
        disk.forceFolder(current);
    }
}
