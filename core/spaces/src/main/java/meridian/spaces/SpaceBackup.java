package meridian.spaces;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.base.Randomness;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.paxos.Acceptor;
import meridian.paxos.Content;
import meridian.paxos.Proposer;
import meridian.raft.StateMachine;
import meridian.server.Refusal;
import meridian.spaces.backup.Checkpoints;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Space;
import meridian.spaces.catalogue.SystemGroup;
import meridian.store.Registers;
import meridian.store.rocks.RocksRegisters;
import meridian.store.rocks.SnapshotArchive;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;

/**
 * Spaces in a backup. A space's records are its catalogue entry, and then a name and the content of each group. The content of a Raft
 * group is a revision and the files of a checkpoint. The default space also has the whole catalogue.
 *
 * <p>The restore of a cluster turns them into files of those names. A restored node keeps these until its cluster has recreated the
 * spaces under their old numbers. A group that only some nodes have is a section, and its file is empty: see {@code ShardLoader}.
 */
public final class SpaceBackup {
    public static final String KIND = "space";
    public static final String DEFAULT = "default.snapshot";
    private static final String CATALOGUE = "catalogue";
    public static final String SNAPSHOT = ".snapshot";
    public static final String REGISTERS = ".registers";
    public static final String STORE = "store";
    private static final String PLACED = "restored";
    private static final StorageConfig MEMORY = new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1);
    private static final int READS_AT_ONCE = 16;
    private static final int UNSYNCED_BYTES_MAX = 4 << 20;

    private SpaceBackup() {}

    public static String name(Space space, int group) {
        return "space-" + group + (space.paxos().isPresent() ? REGISTERS : SNAPSHOT);
    }

    private static StoreMachine openScratch(Path folder, Encryption encryption, Disk disk) {
        return StoreMachine.open(folder, MEMORY.with(encryption), disk);
    }

    public static void write(String name, BackupSource.Records out, Consumer<Consumer<byte[]>> rows) {
        out.write(Bytes.utf8(name).array());
        rows.accept(out::write);
        out.writeEmpty();
    }

    public static void write(Catalogue catalogue, BackupSource.Records out, Randomness randomness) {
        write(
                CATALOGUE,
                out,
                rows -> rows.accept(new ByteWriter(1 << 10)
                        .raw(catalogue.encode().array())
                        .u64(randomness.nextLong())
                        .toArray()));
    }

    /** Writes a group's name, and then the records that {@link #open} reads. */
    public static void write(
            String name,
            long revision,
            List<BackupSource.Part> files,
            Checkpoints checkpoints,
            BackupSource.Records out) {
        out.write(Bytes.utf8(name).array());
        out.write(new ByteWriter(Long.BYTES).u64(revision).toArray());
        for (BackupSource.Part file : files) {
            out.write(Bytes.utf8(file.name().substring(file.name().lastIndexOf('/') + 1))
                    .array());
            if (file.identity().isEmpty()) {
                checkpoints.read(file, out::write);
            } else {
                out.writeImmutable(file.identity(), content -> checkpoints.read(file, content::write));
            }
            out.writeEmpty();
        }
        out.writeEmpty();
    }

    /**
     * Returns the state of the next group as of the backup's revision. It is in the subfolder {@link #STORE} of the scratch folder.
     * Its rows are rewritten only if the data key changes.
     */
    public static StoreMachine open(Iterator<byte[]> records, Path scratch, Encryption from, Encryption to, Disk disk) {
        disk.delete(scratch);
        disk.createPrivateFolder(scratch);
        Path files = scratch.resolve("checkpoint");
        disk.createFolders(files);
        long revision = new ByteReader(records.next()).u64();
        for (byte[] name = records.next(); name.length > 0; name = records.next()) {
            try (Disk.Appender out = disk.create(resolve(files, Bytes.wrap(name).toUtf8()))) {
                BackupSource.untilEmpty(records).forEach(out::write);
                out.force();
            }
        }
        disk.forceFolder(files);
        StoreMachine machine = openScratch(scratch.resolve(STORE), to, disk);
        try {
            if (from.keyId().equals(to.keyId())) {
                machine.install(files);
            } else {
                try (StoreMachine original = openScratch(scratch.resolve("original"), from, disk)) {
                    original.install(files);
                    machine.installRows(original::exportRows);
                }
            }
            if (revision != 0) {
                machine.rewind(revision);
            }
            return machine;
        } catch (RuntimeException e) {
            machine.close();
            throw e;
        }
    }

    private static Path resolve(Path folder, String name) {
        Refusal.unless(name.matches("\\w[\\w.-]*"), REFUSED, "The backup has an invalid file name.");
        return folder.resolve(name);
    }

    /** Writes each key's value from a quorum read. */
    public static void write(Registers registers, Consumer<byte[]> out) {
        for (Optional<KeyRange> rest = Optional.of(KeyRange.from(Bytes.EMPTY)); rest.isPresent(); ) {
            Proposer.Page page = await(registers.list(rest.get()));
            page.keys().stream()
                    .gather(Gatherers.mapConcurrent(READS_AT_ONCE, key -> Map.entry(key, await(registers.read(key)))))
                    .filter(each -> each.getValue().isPresent())
                    .forEach(each -> {
                        Content content = each.getValue();
                        byte[] row = new ByteWriter(1 << 8)
                                .bytes(each.getKey())
                                .bytes(content.value())
                                .u64(content.createRevision())
                                .u64(content.modRevision())
                                .u64(content.version())
                                .toArray();
                        out.accept(row);
                    });
            rest = page.rest();
        }
    }

    private static <T> T await(CompletableFuture<Outcome<T>> requested) {
        if (requested.join() instanceof Outcome.Applied<T>(T value)) {
            return value;
        }
        throw new Refusal(REFUSED, "a Paxos space cannot be read: " + requested.join());
    }

    /**
     * Turns the records of a space into files in the folder. Returns false if the nodes have to fetch its groups themselves.
     *
     * @param space returns its records, with the sections that a predicate accepts
     * @param from the encryption of the backup
     * @param to the encryption of the new nodes
     */
    public static boolean unpack(
            Function<Predicate<String>, Iterator<byte[]>> space,
            Path folder,
            Encryption from,
            Encryption to,
            Disk disk) {
        List<String> skipped = new ArrayList<>();
        Iterator<byte[]> records = space.apply(section -> {
            skipped.add(section);
            return false;
        });
        // The whole catalogue repeats this entry.
        records.next();
        while (records.hasNext()) {
            String name = Bytes.wrap(records.next()).toUtf8();
            try (Disk.Appender out = disk.create(resolve(folder, name))) {
                if (name.endsWith(SNAPSHOT)) {
                    try (StoreMachine machine = open(records, folder.resolve("state"), from, to, disk);
                            StateMachine.Snapshot snapshot = machine.snapshot()) {
                        new SnapshotArchive(disk).write(snapshot, (piece, _) -> out.write(piece));
                    }
                    disk.delete(folder.resolve("state"));
                } else if (name.endsWith(REGISTERS)) {
                    BackupSource.untilEmpty(records)
                            .map(to::encrypt)
                            .forEach(row -> out.write(new ByteWriter(Long.BYTES + row.length)
                                    .u64(row.length)
                                    .raw(row)
                                    .toArray()));
                } else {
                    BackupSource.untilEmpty(records).forEach(out::write);
                }
            }
        }
        if (disk.exists(folder.resolve(CATALOGUE))) {
            Catalogue catalogue = catalogue(folder.resolve(CATALOGUE), disk);
            catalogue.assigned().stream()
                    .map(group -> folder.resolve(name(catalogue.spaceOf(group), group.number())))
                    .filter(file -> !disk.exists(file))
                    .forEach(file -> disk.create(file).close());
        }
        return skipped.isEmpty();
    }

    /** Converts such a file to a node's local state of the space. Throws on failure. */
    public static void load(Path file, Path folder, Encryption encryption, Disk disk) {
        if (file.toString().endsWith(SNAPSHOT)) {
            try (StoreMachine machine = openScratch(folder.resolve(STORE), encryption, disk)) {
                new SnapshotArchive(disk).extract(file, folder.resolve("extracted"));
                machine.install(folder.resolve("extracted"));
                machine.reset(List.of());
            }
        } else {
            loadRegisters(file, folder, encryption, disk);
        }
    }

    /** Without the trailing ID. */
    private static Catalogue catalogue(Path file, Disk disk) {
        byte[] bytes = disk.read(file);
        if (bytes.length <= Long.BYTES) {
            throw new ByteReader.Malformed(file + " is too short for a catalogue");
        }
        return Catalogue.decode(Bytes.wrap(Arrays.copyOf(bytes, bytes.length - Long.BYTES)));
    }

    private static void loadRegisters(Path file, Path folder, Encryption encryption, Disk disk) {
        RocksRegisters.create(folder, MEMORY, disk);
        try (RocksRegisters storage = new RocksRegisters(folder, MEMORY.with(encryption), disk)) {
            Acceptor acceptor = new Acceptor(0, storage, 1);
            long size = disk.size(file);
            for (long at = 0, synced = 0; at < size; ) {
                int length = Math.toIntExact(new ByteReader(disk.read(file, at, Long.BYTES)).u64());
                ByteReader in = new ByteReader(encryption.decrypt(disk.read(file, at + Long.BYTES, length)));
                acceptor.restore(in.bytes(), new Content(in.bytes(), in.u64(), in.u64(), in.u64()));
                at += Long.BYTES + length;
                if (at == size || at - synced > UNSYNCED_BYTES_MAX) {
                    storage.sync();
                    synced = at;
                }
            }
            storage.seal();
        }
    }

    /** Into the data folder of a node that has never run. */
    public static void place(Path file, Path data, Disk disk) {
        disk.createPrivateFolder(placed(data));
        try (Disk.Appender out = disk.create(placed(data).resolve(file.getFileName()))) {
            disk.copy(file, out::write);
            out.force();
        }
        disk.forceFolder(placed(data));
    }

    private static Path placed(Path data) {
        return data.resolve("spaces").resolve(PLACED);
    }

    /** The file's path on a restored node. */
    public static Path placed(Space space, Group group, NodeContext node) {
        return placed(node.folder()).resolve(name(space, group.number()));
    }

    /** Deletes the files of the groups that start on other nodes. */
    static void discardUnused(SystemGroup first, NodeContext node) {
        Catalogue catalogue = first.catalogue();
        catalogue.assigned().stream()
                .filter(group ->
                        group.founders().stream().noneMatch(first.raft().self()::isSameAs))
                .forEach(group -> node.environment().disk().delete(placed(catalogue.spaceOf(group), group, node)));
    }

    /** The random ID that follows the catalogue this node was restored with; 0 if there is none. */
    static long id(NodeContext node) {
        Disk disk = node.environment().disk();
        return disk.find(placed(node.folder()).resolve(CATALOGUE))
                .map(file -> new ByteReader(disk.read(file.real(), file.size() - Long.BYTES, Long.BYTES)).u64())
                .orElse(0L);
    }

    /** The spaces that this restored cluster has yet to create. */
    public static Optional<Catalogue> pending(Catalogue current, NodeContext node) {
        Disk disk = node.environment().disk();
        return Optional.of(placed(node.folder()).resolve(CATALOGUE))
                .filter(file -> current.lastNumber() == 0 && disk.exists(file))
                .map(file -> catalogue(file, disk));
    }
}
