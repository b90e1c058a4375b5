package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.console.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a node that starts again still knows of the others, and of what happened before. */
final class ClusterViewFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterViewFile.class);

    private final Disk disk;
    private final Path file;

    ClusterViewFile(Disk disk, Path folder) {
        this.disk = disk;
        this.file = folder.resolve("seen.json");
    }

    /** Nobody's data hang on it: what cannot be read begins anew. */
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
            LOG.warn("{} says nothing usable; the console forgets what happened before: {}", file, e.toString());
        }
        return new ClusterView(cluster, self, 0, List.of(), List.of());
    }

    void write(ClusterView view) {
        ObjectNode json = Json.object().put("at", view.at());
        view.nodes().forEach(node -> json.withArray("nodes").add(node.toJson()));
        view.events().forEach(event -> json.withArray("events").add(event.toJson()));
        try {
            disk.replace(file, Json.write(json));
        } catch (UncheckedIOException e) {
            LOG.warn("{} cannot be written: {}", file, e.toString());
        }
    }
}
