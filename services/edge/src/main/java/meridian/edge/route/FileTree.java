package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaders;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import meridian.component.ObjectSource;

/** A folder or a bucket, as one request sees it. Names are relative, with slashes. Methods block. */
interface FileTree {
    boolean isFolder(String name);

    Optional<File> file(String name);

    /** Adds what a cache needs to know of the response. */
    default void addCacheHeaders(HttpHeaders response) {}

    /**
     * @param tag its ETag
     * @param headers override those that follow from its name and the route
     */
    record File(long size, Instant modified, String tag, Map<String, String> headers, ObjectSource.Content content) {}
}
