package meridian.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Formats;
import meridian.cli.local.ClusterOptions;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.Installation;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.LocalNode;
import meridian.cli.restore.Restoration;
import meridian.cli.restore.SnapshotFile;
import meridian.command.Failure;
import meridian.command.ProgressBar;
import meridian.command.RestoreTarget;
import meridian.command.Screen;
import meridian.node.NodeConfig;
import picocli.CommandLine.Mixin;

/** The options that describe the nodes of a restored cluster. */
final class RestoreOptions implements RestoreTarget {

    @Mixin
    private final ClusterOptions cluster;

    @Mixin
    private ClusterPlan plan = new ClusterPlan();

    private final Installation installation;
    private final Screen screen;
    private final Disk disk;

    RestoreOptions(Installation installation, Screen screen, Disk disk) {
        this.cluster = new ClusterOptions(installation, disk);
        this.installation = installation;
        this.screen = screen;
        this.disk = disk;
    }

    @Override
    public boolean isPartOfCluster() {
        return cluster.namesNode() && node().cluster().members().size() > 1;
    }

    private NodeConfig node() {
        return cluster.cluster().nodes().getFirst().config();
    }

    @Override
    public Path scratch() {
        Path folder = cluster.namesNode() ? node().node().data() : cluster.folder();
        return folder.resolve("backup-download");
    }

    @Override
    public Optional<Keys> keys() {
        return cluster.config()
                .flatMap(file -> ConfigFile.read(file, installation.components(), disk)
                        .config()
                        .encryption())
                .map(section -> new Keys(
                        section.masterKeys().file(), section.masterKeys().command(), section.keyring()));
    }

    @Override
    public void restore(Path archive, List<Path> spaces, Map<String, byte[]> files) {
        new SnapshotFile(disk, archive).check();
        LocalCluster created = create();
        List<NodeConfig> nodes = created.nodes().stream().map(LocalNode::config).toList();
        try (ProgressBar progress = screen.progressBar()) {
            new Restoration(disk, archive, spaces, files)
                    .into(nodes, restored -> progress.show(restored, nodes.size()));
        } catch (RuntimeException e) {
            created.deleteFiles();
            throw e;
        }
        screen.print((cluster.namesNode()
                        ? "Restored " + node().node().data() + ". When all nodes are, start their services, or"
                        : "Restored " + Formats.count(nodes.size(), "node") + " in " + created.folder()
                                + ". Start them")
                + ": ./meridian up" + cluster.asArguments());
    }

    /** Whether an earlier restore was interrupted. */
    private boolean isUnfinished(LocalCluster found) {
        return found.running().isEmpty()
                && found.nodes().stream().anyMatch(node -> Restoration.isUnfinished(node.config(), disk));
    }

    private LocalCluster create() {
        Path folder = cluster.folder();
        LocalCluster found = cluster.cluster();
        boolean isUnfinished = isUnfinished(found);
        if (isUnfinished) {
            found.clear();
        }
        if (cluster.namesNode()) {
            return found;
        }
        if (!found.isEmpty() && !isUnfinished) {
            throw new Failure(folder + " holds a cluster already: restore into another folder (--data DIR).");
        }
        return LocalCluster.create(folder, cluster.settings(), plan.places(false), installation.components(), disk);
    }
}
