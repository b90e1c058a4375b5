package meridian.component;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Read access to the node's object storage for other components. It checks no permissions. Methods block, and throw
 * {@link UncheckedIOException} if the storage is unavailable.
 */
public interface ObjectSource {
    /** Waits until {@link #find} sees all acknowledged changes. */
    void catchUp();

    /** Returns the current version; empty if the bucket or the object does not exist. */
    Optional<StoredObject> find(String bucket, String key);

    /** Reports changes of a bucket's objects as this node applies them. Returns the cancel action. */
    Runnable watch(String bucket, Listener listener);

    /**
     * One version of an object.
     *
     * @param etag with its quotes
     * @param headers those that it was uploaded with, such as Content-Type
     */
    record StoredObject(long size, Instant modified, String etag, Map<String, String> headers, Content content) {}

    /** Fails once the version has been replaced. */
    @FunctionalInterface
    interface Content {
        byte[] read(long offset, int length);
    }

    /** Learns which objects have changed. It is called by one thread, and may block. */
    interface Listener {
        void changed(List<String> keys);

        /** Changes may have been missed: at the start, and after an interruption. */
        void reset();
    }
}
