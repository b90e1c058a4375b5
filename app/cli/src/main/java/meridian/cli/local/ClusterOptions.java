package meridian.cli.local;

import java.nio.file.Path;
import java.util.Optional;
import meridian.base.Disk;
import meridian.cli.ConfigFile;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select local nodes. */
public final class ClusterOptions {
    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The folder of the cluster's nodes (default: " + Installation.DATA
                    + ", or data in Meridian's own folder).")
    private @Nullable Path data;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The configuration file of one node, or for `up` settings for all of them.")
    private @Nullable Path config;

    public Path folder(Installation installation) {
        return (data == null ? installation.data() : data).toAbsolutePath().normalize();
    }

    public Optional<Path> config() {
        return Optional.ofNullable(config).map(path -> path.toAbsolutePath().normalize());
    }

    /** The settings for all nodes that {@code --config} gives; none if it describes one particular node. */
    public String settings(Installation installation, Disk disk) {
        return config().map(file -> ConfigFile.read(file, installation.components(), disk))
                .filter(file -> !file.namesNode())
                .map(ConfigFile::yaml)
                .orElse("");
    }

    /** Whether an option selected the nodes, rather than the defaults. */
    public boolean isNamed() {
        return data != null || config != null;
    }

    /** Whether {@code --config} describes one specific node. */
    public boolean namesNode(Installation installation, Disk disk) {
        return config().filter(file ->
                        ConfigFile.read(file, installation.components(), disk).namesNode())
                .isPresent();
    }

    /** The arguments that select the same nodes in another command. */
    public String asArguments(Installation installation, Disk disk) {
        if (namesNode(installation, disk)) {
            return " --config " + config().orElseThrow();
        }
        Path folder = folder(installation);
        return folder.equals(installation.data()) ? "" : " --data " + folder;
    }

    /** The nodes: the one that {@code --config} names, or all in the folder. */
    public LocalCluster cluster(Installation installation, Disk disk) {
        return namesNode(installation, disk)
                ? LocalCluster.of(config().orElseThrow(), installation.components(), disk)
                : LocalCluster.in(folder(installation), installation.components(), disk);
    }
}
