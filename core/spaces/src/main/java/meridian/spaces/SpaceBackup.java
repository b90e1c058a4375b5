package meridian.spaces;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.KeyRange;
import meridian.base.Outcome;
import meridian.base.Randomness;
import meridian.component.BackupSource;
import meridian.component.HttpException;
import meridian.component.NodeContext;
import meridian.paxos.Acceptor;
import meridian.paxos.Content;
import meridian.paxos.Proposer;
import meridian.raft.StateMachine;
import meridian.server.Refusal;
import meridian.store.GroupControl;
import meridian.store.Registers;
import meridian.store.Store;
import meridian.store.rocks.RocksRegisters;
import meridian.store.rocks.SnapshotArchive;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/**
 * Spaces in a backup. A space's records are its catalogue entry, and then a name and rows for each group. The default space also has
 * the whole catalogue.
 *
 * <p>The restore of a cluster turns them into files of those names. A restored node keeps these until its cluster has recreated the
 * spaces under their old numbers.
 */
public final class SpaceBackup {
    public static final String KIND = "space";
    public static final String DEFAULT = "default.snapshot";
    private static final String CATALOGUE = "catalogue";
    static final String SNAPSHOT = ".snapshot";
    static final String REGISTERS = ".registers";
    private static final String PLACED = "restored";
    private static final StorageConfig MEMORY = new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1);
    private static final int READS_AT_ONCE = 16;
    private static final int UNSYNCED_BYTES_MAX = 4 << 20;

    private SpaceBackup() {}

    static String name(Space space, int group) {
        return "space-" + group + (space.paxos().isPresent() ? REGISTERS : SNAPSHOT);
    }

    static StoreMachine openScratch(Path folder, Encryption encryption, Disk disk) {
        return StoreMachine.open(folder, MEMORY.with(encryption), disk);
    }

    static void write(String name, BackupSource.Records out, Consumer<Consumer<byte[]>> rows) {
        out.write(Bytes.utf8(name).array());
        rows.accept(out::write);
        out.writeEmpty();
    }

    static void write(Catalogue catalogue, BackupSource.Records out, Randomness randomness) {
        write(
                CATALOGUE,
                out,
                rows -> rows.accept(new ByteWriter(1 << 10)
                        .raw(catalogue.encode().array())
                        .u64(randomness.nextLong())
                        .toArray()));
    }

    static void write(GroupControl group, Consumer<byte[]> out) {
        HttpException.unless(group.catchUp());
        write(group.machine(), out);
    }

    static void write(StoreMachine machine, Consumer<byte[]> out) {
        try (View view = machine.view()) {
            if (view.alarms().stream().anyMatch(alarm -> alarm.kind() == Store.Alarm.Kind.CORRUPT)) {
                throw new Refusal("replicas differ: see meridian alarm");
            }
        }
        machine.exportRows(out);
    }

    /** Writes each key's value from a quorum read. */
    static void write(Registers registers, Consumer<byte[]> out) {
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
        throw new Refusal("a Paxos space cannot be read: " + requested.join());
    }

    /** Turns the records of a space into files in the folder, for nodes with this encryption. */
    public static void unpack(Iterator<byte[]> records, Path folder, Encryption encryption, Disk disk) {
        // The catalogue entry, which the whole catalogue repeats.
        records.next();
        while (records.hasNext()) {
            String name = Bytes.wrap(records.next()).toUtf8();
            Refusal.unless(name.matches("\\w[\\w.-]*"), "The backup has an invalid file name.");
            Stream<byte[]> rows = BackupSource.untilEmpty(records);
            try (Disk.Appender out = disk.create(folder.resolve(name))) {
                if (name.endsWith(SNAPSHOT)) {
                    archive(rows.iterator(), out, folder.resolve("state"), encryption, disk);
                } else if (name.endsWith(REGISTERS)) {
                    rows.map(encryption::encrypt)
                            .forEach(row -> out.write(new ByteWriter(Long.BYTES + row.length)
                                    .u64(row.length)
                                    .raw(row)
                                    .toArray()));
                } else {
                    rows.forEach(out::write);
                }
            }
        }
    }

    private static void archive(
            Iterator<byte[]> rows, Disk.Appender out, Path scratch, Encryption encryption, Disk disk) {
        try (StoreMachine machine = openScratch(scratch, encryption, disk)) {
            machine.installRows(rows);
            try (StateMachine.Snapshot snapshot = machine.snapshot()) {
                new SnapshotArchive(disk).write(snapshot, (piece, _) -> out.write(piece));
            }
        }
        disk.delete(scratch);
    }

    /** Converts such a file to a node's local state of the space. Throws on failure. */
    public static void load(Path file, Path folder, Encryption encryption, Disk disk) {
        if (file.toString().endsWith(SNAPSHOT)) {
            try (StoreMachine machine = openScratch(folder.resolve("store"), encryption, disk)) {
                new SnapshotArchive(disk).extract(file, folder.resolve("extracted"));
                machine.install(folder.resolve("extracted"));
                machine.reset(List.of());
            }
        } else if (file.toString().endsWith(REGISTERS)) {
            loadRegisters(file, folder, encryption, disk);
        } else {
            catalogue(file, disk);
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
    static Path placed(Space space, Group group, NodeContext node) {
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
    static Optional<Catalogue> pending(Catalogue current, NodeContext node) {
        Disk disk = node.environment().disk();
        return Optional.of(placed(node.folder()).resolve(CATALOGUE))
                .filter(file -> current.lastNumber() == 0 && disk.exists(file))
                .map(file -> catalogue(file, disk));
    }
}
