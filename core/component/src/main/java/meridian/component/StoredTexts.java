package meridian.component;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.cluster.ResourceId;
import meridian.server.ApplicationText;
import meridian.server.Refusal;

/**
 * Keeps the {@link ApplicationText}s of one resource that must outlive a node. They are objects that have the residency
 * of the resource, and are not in backups. The methods block, and throw a {@link Refusal} if the storage is
 * unavailable.
 *
 * @param resource an application or a pipeline
 */
public record StoredTexts(NodeContext node, ResourceId resource) {
    private String folder() {
        return Buckets.SYSTEM_TEXTS + resource + "/";
    }

    private static Refusal unavailable(String reason) {
        return new Refusal(UNAVAILABLE, "The object storage is unavailable: " + reason);
    }

    private <T> T service(Class<T> type) {
        return node.services().find(type).orElseThrow(() -> unavailable("see files.startup."));
    }

    public void put(String name, ApplicationText text) {
        byte[] bytes = Bytes.utf8(text.reveal()).array();
        Buckets buckets = service(Buckets.class);
        buckets.create(Buckets.SYSTEM);
        buckets.put(Buckets.SYSTEM, folder() + name, new ByteArrayInputStream(bytes), bytes.length);
    }

    public Optional<ApplicationText> get(String name) {
        try {
            ObjectSource objects = service(ObjectSource.class);
            objects.catchUp();
            return objects.find(Buckets.SYSTEM, folder() + name)
                    .map(object -> Bytes.wrap(object.content().read(0, (int) object.size())))
                    .map(bytes -> ApplicationText.of(bytes.toUtf8()));
        } catch (UncheckedIOException e) {
            throw unavailable(String.valueOf(e.getMessage()));
        }
    }

    public List<String> names() {
        Optional<Buckets> buckets = node.services().find(Buckets.class);
        if (buckets.isEmpty() || !buckets.get().names().contains(Buckets.SYSTEM)) {
            return List.of();
        }
        return buckets.get().list(Buckets.SYSTEM, folder(), "", Integer.MAX_VALUE).stream()
                .map(key -> key.substring(folder().length()))
                .toList();
    }

    public void delete(String name) {
        service(Buckets.class).delete(Buckets.SYSTEM, folder() + name);
    }

    public void deleteAll() {
        names().forEach(this::delete);
    }
}
