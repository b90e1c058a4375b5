package meridian.spaces;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.KeyRange;
import meridian.base.Outcome;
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

/**
 * Backup files of spaces: a snapshot of each Raft space, the keys of each Paxos space, and the catalogue. A restored
 * node keeps them until its cluster has recreated the spaces under their old numbers.
 */
public final class SpaceBackup {
    public static final String DEFAULT = "default.snapshot";
    private static final String CATALOGUE = "catalogue";
    private static final String SNAPSHOT = ".snapshot";
    private static final String REGISTERS = ".registers";
    private static final String PLACED = "restored";
    private static final StorageConfig MEMORY = new StorageConfig(8 << 20, 8 << 20, 1 << 20, 1);
    private static final int READS_AT_ONCE = 16;
    private static final int UNSYNCED_BYTES_MAX = 4 << 20;

    private SpaceBackup() {}

    private static String name(Space space) {
        return "space-" + space.number() + (space.paxos().isPresent() ? REGISTERS : SNAPSHOT);
    }

    static void export(SystemGroup first, GroupHost host, Path folder, Environment ports) {
        Disk disk = ports.disk();
        HttpException.unless(first.control().catchUp());
        Catalogue all = first.catalogue();
        List<Space> spaces = all.ofClients();
        for (Space space : spaces) {
            try (Disk.Appender out = disk.create(folder.resolve(name(space)))) {
                host.space(space.number())
                        .orElseThrow(() -> new Refusal("space " + space.name() + " is not open on this node"))
                        .export(out, disk);
            }
        }
        // Written last, since no space may have newer users than the system group.
        try (Disk.Appender out = disk.create(folder.resolve(DEFAULT))) {
            write(first.control(), out, disk);
        }
        if (!spaces.isEmpty()) {
            Bytes catalogue = new Catalogue(all.home(), all.lastNumber(), List.of(), spaces).encode();
            disk.replace(
                    folder.resolve(CATALOGUE),
                    new ByteWriter(1 << 10)
                            .raw(catalogue.array())
                            .u64(ports.randomness().nextLong())
                            .toArray());
        }
    }

    static void write(GroupControl group, Disk.Appender out, Disk disk) {
        HttpException.unless(group.catchUp());
        if (group.store().status().alarms().stream().anyMatch(alarm -> alarm.kind() == Store.Alarm.Kind.CORRUPT)) {
            throw new Refusal("replicas differ: see meridian alarm");
        }
        try (StateMachine.Snapshot snapshot = group.store().snapshot()) {
            new SnapshotArchive(disk).write(snapshot, (piece, _) -> out.write(piece));
        }
    }

    /** Writes each key's value from a quorum read. */
    static void write(Registers registers, Disk.Appender out) {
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
                        out.write(new ByteWriter(Long.BYTES + row.length)
                                .u64(row.length)
                                .raw(row)
                                .toArray());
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

    /** Converts a backup file to a node's local state of the space. Throws on failure. */
    public static void load(Path file, Path folder, Disk disk) {
        if (file.toString().endsWith(SNAPSHOT)) {
            try (StoreMachine machine = StoreMachine.open(folder.resolve("store"), MEMORY, disk)) {
                new SnapshotArchive(disk).extract(file, folder.resolve("extracted"));
                machine.install(folder.resolve("extracted"));
                machine.reset(List.of());
            }
        } else if (file.toString().endsWith(REGISTERS)) {
            loadRegisters(file, folder, disk);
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

    private static void loadRegisters(Path file, Path folder, Disk disk) {
        RocksRegisters.create(folder, MEMORY, disk);
        try (RocksRegisters storage = new RocksRegisters(folder, MEMORY, disk)) {
            Acceptor acceptor = new Acceptor(0, storage, 1);
            long size = disk.size(file);
            for (long at = 0, synced = 0; at < size; ) {
                int length = Math.toIntExact(new ByteReader(disk.read(file, at, Long.BYTES)).u64());
                ByteReader in = new ByteReader(disk.read(file, at + Long.BYTES, length));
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
        disk.createFolders(placed(data));
        disk.hide(placed(data));
        try (Disk.Appender out = disk.create(placed(data).resolve(file.getFileName()))) {
            disk.copy(file, out::write);
            out.force();
        }
        disk.forceFolder(placed(data));
    }

    private static Path placed(Path data) {
        return data.resolve("spaces").resolve(PLACED);
    }

    /** The file's path on a restored node, next to the space's own folder. */
    static Path placed(Space space, Path folder) {
        return folder.resolveSibling(PLACED).resolve(name(space));
    }

    /** The random ID that follows the catalogue this node was restored with; 0 if there is none. */
    static long id(NodeContext node) {
        Disk disk = node.ports().disk();
        return disk.find(placed(node.folder()).resolve(CATALOGUE))
                .map(file -> new ByteReader(disk.read(file.real(), file.size() - Long.BYTES, Long.BYTES)).u64())
                .orElse(0L);
    }

    /** The spaces that this restored cluster has yet to create. */
    static Optional<Catalogue> pending(Catalogue current, NodeContext node) {
        Disk disk = node.ports().disk();
        return Optional.of(placed(node.folder()).resolve(CATALOGUE))
                .filter(file -> current.lastNumber() == 0 && disk.exists(file))
                .map(file -> catalogue(file, disk));
    }
}
