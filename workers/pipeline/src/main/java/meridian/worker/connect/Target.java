package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.pipeline.WorkerApi;
import org.jspecify.annotations.Nullable;

/** Where a {@link Delivery} writes. Writing the same rows again has no further effect. */
interface Target extends AutoCloseable {
    /** @param row a JSON object; null to delete the key */
    record Change(JsonNode key, @Nullable String row) {}

    /** Returns the reason if one of the rows can never be written. No two of them have the same key. */
    Optional<String> write(WorkerApi.Position position, List<Change> changes) throws IOException, SQLException;

    @Override
    default void close() throws SQLException {}
}
