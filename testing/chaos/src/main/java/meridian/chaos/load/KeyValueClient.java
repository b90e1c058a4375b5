package meridian.chaos.load;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/** A client of the store: for one node, or for all. */
public interface KeyValueClient extends AutoCloseable {
    Reply<Output> request(Input request, Duration timeout);

    /** Clears the backoff after an earlier failure. */
    void retryNow();

    @Override
    void close();

    /** Selects the clients to use during faults. */
    @FunctionalInterface
    interface Choice extends Function<List<Endpoint>, List<KeyValueClient>> {
        /** Offers one client for each node. */
        Choice ANY_NODE = endpoints ->
                endpoints.stream().<KeyValueClient>map(StoreClient::new).toList();
    }
}
