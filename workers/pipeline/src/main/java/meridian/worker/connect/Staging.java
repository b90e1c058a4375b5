package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.NavigableMap;
import java.util.Optional;

/** Where an {@link Extractor} writes. Records and state become visible together, at a commit. */
interface Staging {
    String POSITION = "position";

    /** Changes to it are saved by the next commit. Keys cannot be removed. */
    NavigableMap<String, String> state();

    default Optional<String> position() {
        return Optional.ofNullable(state().get(POSITION));
    }

    void add(JsonNode record, boolean deleted);

    /** It also reports the source as working. */
    void commit(String position);

    /** Reports that all records from before this Unix time have been committed. */
    default void caughtUp(long asOfMillis) {}
}
