package meridian.client;

import io.etcd.jetcd.api.TxnResponse;
import java.util.List;
import meridian.client.internal.Converters;

/**
 * The result of a {@link Transaction}.
 *
 * @param succeeded whether all conditions held, so that the {@code then} operations ran instead of the {@code orElse}
 *     ones
 * @param revision the store's afterwards; the transaction's own if it changed something
 * @param results one for each executed operation, in order
 */
public record TransactionResult(boolean succeeded, long revision, List<OperationResult> results) {
    public TransactionResult {
        results = List.copyOf(results);
    }

    static TransactionResult of(TxnResponse response) {
        long revision = response.getHeader().getRevision();
        return new TransactionResult(
                response.getSucceeded(),
                revision,
                response.getResponsesList().stream()
                        .map(it -> Converters.result(it, revision))
                        .toList());
    }
}
