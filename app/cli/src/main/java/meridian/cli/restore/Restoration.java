package meridian.cli.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.cluster.Cluster;
import meridian.cluster.SystemState;
import meridian.node.DataFolder;
import meridian.node.NodeConfig;
import meridian.spaces.SpaceBackup;
import meridian.store.SystemKeys;
import meridian.store.state.StoreMachine;

/** Makes data folders of a new cluster from a snapshot of an old one. No node may run meanwhile. */
public final class Restoration {

    private static final String EXTRACTED = "state";

    private final Disk disk;
    private final Path archive;
    private final List<Path> spaces;

    public Restoration(Disk disk, Path archive) {
        this(disk, archive, List.of());
    }

    /** @param spaces the other files of a backup */
    public Restoration(Disk disk, Path archive, List<Path> spaces) {
        this.spaces = spaces;
        this.disk = disk;
        this.archive = archive;
    }

    /**
     * Gives the nodes of a new cluster, which must not have data yet, the state of the snapshot. Until all have it none of
     * them starts: those without it could found the cluster and outvote those with it. When it fails it leaves nothing.
     *
     * @param progress hears after each node how many have the state
     */
    public void into(List<NodeConfig> nodes, IntConsumer progress) {
        nodes.forEach(node -> DataFolder.requireUnused(node.node().data(), disk));
        try {
            nodes.forEach(this::mark);
            for (int i = 0; i < nodes.size(); i++) {
                fill(nodes.get(i));
                progress.accept(i + 1);
            }
        } catch (RuntimeException e) {
            nodes.forEach(node -> DataFolder.delete(node, disk));
            throw e;
        }
        nodes.forEach(this::release);
    }

    /** Was a restoration broken off that the node is a part of? Then its cluster has never run. */
    public static boolean isUnfinished(NodeConfig node, Disk disk) {
        return disk.exists(marker(node));
    }

    private static Path marker(NodeConfig node) {
        return DataFolder.restoring(node.node().data());
    }

    private void mark(NodeConfig node) {
        disk.makeFolders(marker(node));
        disk.hide(marker(node));
    }

    private void fill(NodeConfig node) {
        try (DataFolder data = DataFolder.claim(
                        node.node().data(), node.cluster().name(), node.node().id(), disk, Machine.randomness());
                StoreMachine machine =
                        StoreMachine.open(data.store(), node.store().storage(), disk)) {
            new SnapshotFile(disk, archive).into(machine, marker(node).resolve(EXTRACTED));
            machine.beginAnew(Stream.concat(
                            Stream.of(KeyRange.prefix(SystemKeys.key(Cluster.STATE + "/"))),
                            node.componentTypes().stream()
                                    .flatMap(component -> component.stateNotRestored().stream()
                                            .flatMap(name -> SystemState.locations(component.name(), name))))
                    .toList());
            spaces.forEach(file -> SpaceBackup.place(file, node.node().data(), disk));
        }
    }

    private void release(NodeConfig node) {
        disk.delete(marker(node));
        disk.forceFolder(node.node().data());
    }
}
