package meridian.registry.replica;

import java.util.List;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Row;
import meridian.registry.catalog.Stored;
import meridian.server.AdminResponse;

/**
 * The result of a write. With errors, none of it was applied.
 *
 * @param index the catalog's, after the write
 */
public record WriteResult(long index, List<Stored<Row>> rows, List<StepError> errors) {
    /** @param step the command's position; -1 if the write as a whole has failed */
    public record StepError(int step, int status, String message) {}

    static WriteResult failed(RegistryException error) {
        return new WriteResult(0, List.of(), List.of(new StepError(-1, error.status(), error.getMessage())));
    }

    public WriteResult orThrow() {
        if (!errors.isEmpty()) {
            throw new RegistryException(errors.getFirst().status, errors.getFirst().message);
        }
        return this;
    }

    /** False if a condition did not hold; throws for any other error. */
    public boolean succeeded() {
        return (errors.isEmpty() || errors.getFirst().status != AdminResponse.CONFLICT)
                && orThrow().errors.isEmpty();
    }
}
