package meridian.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectCacheTest {
    private static final int SIZE = 1 << 20;

    private final Path folder;
    private int reads;

    ObjectCacheTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private ObjectSource.StoredObject object(String etag) {
        return new ObjectSource.StoredObject(SIZE, Instant.EPOCH, etag, Map.of(), (_, length) -> {
            reads++;
            return new byte[length];
        });
    }

    private Path use(ObjectCache cache, String name, String etag) {
        ObjectCache.Entry entry = cache.pin(folder, name, object(etag));
        Path file = entry.fill(() -> object(etag), () -> {});
        cache.unpin(entry);
        return file;
    }

    @Test
    void each_version_is_fetched_once_and_the_least_recently_used_is_evicted() {
        ObjectCache cache = new ObjectCache(Machine.disk(), "query.cache-size", 2 * SIZE);
        Path first = use(cache, "a", "1");
        Path second = use(cache, "a", "2");
        use(cache, "a", "1");
        use(cache, "b", "1");
        assertThat(reads).isEqualTo(3);
        assertThat(first).exists();
        assertThat(second).doesNotExist();
    }

    @Test
    void pinned_objects_are_not_evicted() {
        ObjectCache cache = new ObjectCache(Machine.disk(), "query.cache-size", SIZE);
        cache.pin(folder, "a", object("1"));
        assertThatThrownBy(() -> cache.pin(folder, "b", object("1"))).hasMessageContaining("query.cache-size");
    }
}
