package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.server.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Persists the last known node states and events across restarts. */
final class ClusterViewFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterViewFile.class);

    private final Disk disk;
    private final Path file;

    ClusterViewFile(Disk disk, Path folder) {
        this.disk = disk;
        this.file = folder.resolve("seen.json");
    }

    /** Holds no user data: starts empty if the file is unreadable. */
    ClusterView read(String cluster, String self) {
        try {
            if (disk.exists(file)) {
                JsonNode json = Json.read(disk.read(file));
                return new ClusterView(
                        cluster,
                        self,
                        json.path("at").asLong(),
                        json.path("nodes").valueStream().map(NodeView::parse).toList(),
                        json.path("events").valueStream().map(Event::parse).toList());
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            LOG.warn("Cannot parse {}; discarding the console's event history: {}", file, e.toString());
        }
        return new ClusterView(cluster, self, 0, List.of(), List.of());
    }

    void write(ClusterView view) {
        ObjectNode json = Json.object().put("at", view.at());
        view.nodes().forEach(node -> json.withArray("nodes").add(node.toJson()));
        view.events().forEach(event -> json.withArray("events").add(event.toJson()));
        try {
            disk.replace(file, Json.encode(json));
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to write {}: {}", file, e.toString());
        }
    }
}
