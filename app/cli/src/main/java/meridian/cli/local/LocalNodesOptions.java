package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.base.Disk;
import meridian.command.LocalNodes;
import picocli.CommandLine.Mixin;

/** Options that select the local nodes to query. */
public final class LocalNodesOptions implements LocalNodes {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    private final Installation installation;
    private final Disk disk;

    public LocalNodesOptions(Installation installation, Disk disk) {
        this.installation = installation;
        this.disk = disk;
    }

    @Override
    public Map<String, Optional<JsonNode>> request(String page, Duration timeout) {
        return cluster.cluster(installation, disk).request(page, timeout);
    }
}
