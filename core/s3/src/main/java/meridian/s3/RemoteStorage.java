package meridian.s3;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * File storage outside the cluster, with slash-separated names. All calls block; they throw {@link Failure} or {@link
 * UncheckedIOException}.
 */
public interface RemoteStorage {
    long END = Long.MAX_VALUE;

    /** Stores the file under the name, atomically and durably. */
    void put(String name, Path file);

    void put(String name, byte[] content);

    /** @param to exclusive, or {@link #END} */
    Optional<InputStream> open(String name, long from, long to);

    /** Returns the names of all files, sorted. */
    List<String> names();

    /** Deletes the file, if it exists. */
    void delete(String name);
}
