package meridian.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Address;
import meridian.command.HttpJson;
import meridian.node.FolderLock;
import meridian.node.NodeConfig;

/**
 * A node of this machine, running or not.
 *
 * @param file its configuration file
 */
public record LocalNode(Path file, NodeConfig config) {
    public String id() {
        return config.node().id().name();
    }

    /** The process that holds the data folder's lock, if any. */
    Optional<ProcessHandle> process() {
        return FolderLock.holder(config.node().data()).flatMap(used -> ProcessHandle.of(used.pid()));
    }

    /** Returns the owner's secret while the node serves. */
    Optional<String> ownerSecret() {
        return FolderLock.holder(config.node().data()).flatMap(FolderLock.Holder::ownerSecret);
    }

    boolean isRunning() {
        return process().isPresent();
    }

    /** The process's stdout and stderr, which show startup errors. */
    Path output() {
        return file.resolveSibling(id() + ".out");
    }

    public Address client() {
        return config.client().listen();
    }

    public boolean isSecure() {
        return config.client().tls().isPresent();
    }

    String clientUrl() {
        return config.client().url();
    }

    String metricsUrl() {
        return config.metrics().plainOnLoopback().url();
    }

    /** The node's status; empty on timeout. */
    Optional<JsonNode> status(Duration timeout) {
        return request("/status", timeout);
    }

    public boolean isHealthy(Duration timeout) {
        return request("/health", timeout)
                .filter(health -> health.path("health").asText().equals("true"))
                .isPresent();
    }

    /** Fetches a page from the admin port; empty on timeout. */
    Optional<JsonNode> request(String page, Duration timeout) {
        return HttpJson.get(
                metricsUrl() + page,
                timeout,
                config.metrics().plainOnLoopback().tls().map(OperatorTls::of));
    }
}
