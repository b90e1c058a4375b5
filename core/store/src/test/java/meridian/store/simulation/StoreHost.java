package meridian.store.simulation;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.raft.Position;
import meridian.raft.StateMachine;
import meridian.store.CrashCopy;
import meridian.store.rocks.StorageConfig;
import meridian.store.state.StoreMachine;
import meridian.testkit.Host;

/** Runs the store's state machines on real folders. A crash leaves the files as they are at that moment. */
public final class StoreHost implements Host {
    /**
     * No run fills this write buffer. RocksDB would flush a full one on its own threads, so the position from which a crashed node
     * resumes would not be determined by the seed.
     */
    private static final StorageConfig CONFIG = new StorageConfig(64 << 20, 1 << 20, 64 << 10, 1);

    private final Path root;
    private final BiConsumer<NodeId, StoreMachine> opened;
    private final Disk disk = Machine.disk();
    private final Map<NodeId, Integer> lives = new TreeMap<>();
    private int copies;

    public StoreHost(Path root) {
        this(root, (_, _) -> {});
    }

    StoreHost(Path root, BiConsumer<NodeId, StoreMachine> opened) {
        this.root = root;
        this.opened = opened;
    }

    @Override
    public StateMachine open(NodeId node) {
        StoreMachine machine = StoreMachine.open(folder(node), CONFIG, disk);
        opened.accept(node, machine);
        return machine;
    }

    Position found(NodeId node, StoreMachine.Seed seed) {
        try (StoreMachine machine = StoreMachine.found(folder(node), CONFIG, disk, seed)) {
            return machine.applied();
        }
    }

    @Override
    public void crash(NodeId node, StateMachine machine) {
        Path before = folder(node);
        lives.merge(node, 1, Integer::sum);
        CrashCopy.take(before, folder(node));
        ((StoreMachine) machine).close();
        disk.delete(before);
    }

    @Override
    public void wipe(NodeId node) {
        disk.delete(folder(node));
    }

    @Override
    public Path incoming(NodeId node) {
        disk.createFolders(root);
        return root.resolve("incoming-" + ++copies);
    }

    private Path folder(NodeId node) {
        return root.resolve(node + "-" + lives.getOrDefault(node, 0));
    }
}
