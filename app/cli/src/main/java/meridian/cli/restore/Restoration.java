package meridian.cli.restore;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.cluster.Cluster;
import meridian.command.Failure;
import meridian.node.DataFolder;
import meridian.node.NodeConfig;
import meridian.spaces.SpaceBackup;
import meridian.store.SystemKeys;
import meridian.store.state.StoreMachine;

/**
 * Restores the data folders of a new cluster from a snapshot, as {@link meridian.command.RestoreTarget#restore} describes. No node may
 * be running.
 */
public record Restoration(Disk disk, Path archive, List<Path> spaces, Map<String, byte[]> files) {

    private static final String EXTRACTED = "state";

    public Restoration(Disk disk, Path archive) {
        this(disk, archive, List.of(), Map.of());
    }

    /**
     * Restores the snapshot into the nodes of a new cluster, which must have no data yet. No node can start until all
     * are restored: empty nodes could bootstrap the cluster and outvote the restored ones. Leaves nothing behind on
     * failure.
     *
     * @param progress called after each node with the number of restored nodes
     */
    public void into(List<NodeConfig> nodes, IntConsumer progress) {
        for (NodeConfig node : nodes) {
            if (node.cluster().members().isEmpty() && !node.knownMembers(disk).isEmpty()) {
                throw new Failure(
                        node.node().id()
                                + " would wait for its former members. Restore one machine: delete its configuration file, and run `meridian init --recover`. Then join the others.");
            }
        }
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

    /** Whether the node is part of an interrupted restore; if so, its cluster has never run. */
    public static boolean isUnfinished(NodeConfig node, Disk disk) {
        return disk.exists(marker(node));
    }

    private static Path marker(NodeConfig node) {
        return DataFolder.restoring(node.node().data());
    }

    private void mark(NodeConfig node) {
        disk.createPrivateFolder(marker(node));
    }

    private void fill(NodeConfig node) {
        try (DataFolder data = DataFolder.claim(
                        node.node().data(),
                        node.cluster().name(),
                        node.node().id(),
                        node.unlock(disk),
                        disk,
                        Machine.randomness());
                StoreMachine machine =
                        StoreMachine.open(data.store(), node.store().storage().with(data.encryption()), disk)) {
            new SnapshotFile(disk, archive).into(machine, marker(node).resolve(EXTRACTED));
            machine.reset(Stream.concat(
                            Stream.of(KeyRange.prefix(SystemKeys.key(Cluster.STATE + "/"))),
                            node.componentTypes().stream()
                                    .flatMap(component -> component.stateNotRestored().stream()
                                            .map(name ->
                                                    KeyRange.prefix(SystemKeys.key(component.name() + "/" + name)))))
                    .toList());
            files.forEach((name, content) -> {
                disk.replace(node.node().data().resolve(name), content);
                disk.hide(node.node().data().resolve(name));
            });
            spaces.forEach(file -> SpaceBackup.place(file, node.node().data(), disk));
        }
    }

    private void release(NodeConfig node) {
        disk.delete(marker(node));
        disk.forceFolder(node.node().data());
    }
}
