package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.component.ObjectSource;
import meridian.edge.cache.CachedResponse;

/**
 * The objects of a bucket. A response is tagged with every key that was looked up for it, so that it is purged when
 * one of them is created, changed or deleted.
 */
public final class BucketTree implements FileTree {
    /** Purges keep stored responses current, and they are the same for all clients that the guards admit. */
    private static final String UNTIL_PURGED = "public, max-age=31536000";

    private static final Set<String> SERVED_HEADERS = Set.of(
            "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires");

    private final ObjectSource objects;
    private final String bucket;
    private final List<String> index;
    private final Map<String, Optional<File>> lookedUp = new HashMap<>();

    BucketTree(ObjectSource objects, String bucket, List<String> index) {
        this.objects = objects;
        this.bucket = bucket;
        this.index = index;
        objects.catchUp();
    }

    /** The tag of all responses from a bucket. */
    public static String tag(String bucket) {
        return "bucket:" + bucket;
    }

    /** The tag of the responses that depend on an object. */
    public static String tag(String bucket, String key) {
        return tag(bucket) + "/"
                + Long.toHexString(UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits());
    }

    /** A bucket has no folders: a name is one if it has an index file. */
    @Override
    public boolean isFolder(String name) {
        return name.isEmpty()
                || (file(name).isEmpty()
                        && index.stream()
                                .anyMatch(each -> file(name + "/" + each).isPresent()));
    }

    @Override
    public Optional<File> file(String name) {
        return lookedUp.computeIfAbsent(name, _ -> objects.find(bucket, name).map(BucketTree::toFile));
    }

    private static File toFile(ObjectSource.StoredObject object) {
        Map<String, String> headers = new HashMap<>();
        object.headers().forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
        headers.keySet().retainAll(SERVED_HEADERS);
        // Clients send these when they do not know the type; the name tells more.
        headers.remove("content-type", "application/octet-stream");
        headers.remove("content-type", "binary/octet-stream");
        return new File(object.size(), object.modified(), object.etag(), headers, object.content());
    }

    @Override
    public void addCacheHeaders(HttpHeaders response) {
        response.set(
                CachedResponse.SURROGATE_KEY,
                Stream.concat(Stream.of(tag(bucket)), lookedUp.keySet().stream().map(key -> tag(bucket, key)))
                        .collect(Collectors.joining(" ")));
        if (Stream.of("private", "no-store")
                .noneMatch(each -> response.containsValue(HttpHeaderNames.CACHE_CONTROL, each, true))) {
            response.set(CachedResponse.SURROGATE_CONTROL, UNTIL_PURGED);
        }
    }
}
