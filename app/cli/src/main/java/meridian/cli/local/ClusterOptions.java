package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.base.Disk;
import meridian.cli.ConfigFile;
import meridian.command.LocalNodes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that select local nodes. */
public final class ClusterOptions implements LocalNodes {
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

    private final Installation installation;
    private final Disk disk;

    public ClusterOptions(Installation installation, Disk disk) {
        this.installation = installation;
        this.disk = disk;
    }

    public Path folder() {
        return (data == null ? installation.data() : data).toAbsolutePath().normalize();
    }

    public Optional<Path> config() {
        return Optional.ofNullable(config).map(path -> path.toAbsolutePath().normalize());
    }

    /** The settings for all nodes that {@code --config} gives; none if it describes one particular node. */
    public String settings() {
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
    public boolean namesNode() {
        return config().filter(file ->
                        ConfigFile.read(file, installation.components(), disk).namesNode())
                .isPresent();
    }

    /** The arguments that select the same nodes in another command. */
    public String asArguments() {
        if (namesNode()) {
            return " --config " + config().orElseThrow();
        }
        Path folder = folder();
        return folder.equals(installation.data()) ? "" : " --data " + folder;
    }

    /** The nodes: the one that {@code --config} names, or all in the folder. */
    public LocalCluster cluster() {
        return namesNode()
                ? LocalCluster.of(config().orElseThrow(), installation.components(), disk)
                : LocalCluster.in(folder(), installation.components(), disk);
    }

    @Override
    public Map<String, Optional<JsonNode>> request(String page, Duration timeout) {
        return cluster().request(page, timeout);
    }
}
