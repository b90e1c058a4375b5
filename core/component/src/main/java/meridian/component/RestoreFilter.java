package meridian.component;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Selects the messages and objects that the restore of a cluster keeps. A backup has a pipeline's checkpoint, and also output that the
 * pipeline wrote later. The restored pipeline writes that output again, so the restore leaves it out.
 */
public interface RestoreFilter {
    /** Returns a test of a message's headers, or nothing if all messages are kept. */
    Optional<Predicate<List<Header>>> messages(String topic, boolean isCompacted);

    /** Returns a test of an object's key. */
    Predicate<String> objects(String bucket);

    /** Returns nothing unless the whole cluster is being restored. */
    static Optional<RestoreFilter> of(NodeContext node) {
        return node.services()
                .find(RestoreFilter.class)
                .filter(_ -> node.restore().isPending());
    }
}
