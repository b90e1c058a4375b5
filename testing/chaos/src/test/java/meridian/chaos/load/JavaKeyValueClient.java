package meridian.chaos.load;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.client.Bytes;
import meridian.client.KeyRange;
import meridian.client.KeyValue;
import meridian.client.KeyValues;
import meridian.client.Listing;
import meridian.client.Meridian;
import meridian.client.MeridianException;
import meridian.client.Operation;
import meridian.client.OperationResult;
import meridian.client.OutcomeUnknownException;
import meridian.client.TransactionResult;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;

/** Sends requests through the Java client, which knows all nodes and retries unapplied requests. */
public final class JavaKeyValueClient implements KeyValueClient {
    private static final Duration TIME_LIMIT = Duration.ofMillis(2500);

    private final Meridian client;

    private JavaKeyValueClient(List<Endpoint> endpoints) {
        this.client =
                Meridian.builder(addresses(endpoints)).timeLimit(TIME_LIMIT).connect();
    }

    /** Several clients, so that one client's view of the nodes does not apply to all. */
    public static List<KeyValueClient> several(List<Endpoint> endpoints) {
        return endpoints.stream()
                .<KeyValueClient>map(_ -> new JavaKeyValueClient(endpoints))
                .toList();
    }

    static String addresses(List<Endpoint> endpoints) {
        return endpoints.stream().map(endpoint -> endpoint.address().toString()).collect(Collectors.joining(","));
    }

    /** The client's own limit is what counts, as it does for its users. */
    @Override
    public Reply<Output> request(Input request, Duration timeout) {
        try {
            return respond(request);
        } catch (OutcomeUnknownException e) {
            return new Reply.Unknown<>(e.toString());
        } catch (MeridianException e) {
            return new Reply.Never<>(e.toString());
        }
    }

    private Reply<Output> respond(Input request) {
        KeyValues kv = client.kv();
        Bytes key = own(request.key());
        return switch (request) {
            case Input.Get _ -> {
                Listing found = kv.list(KeyRange.key(key));
                Optional<meridian.base.Bytes> value = found.entries().stream()
                        .findFirst()
                        .map(KeyValue::value)
                        .map(it -> meridian.base.Bytes.wrap(it.toByteArray()));
                yield new Reply.Responded<>(new Output.Value(value), found.revision());
            }
            case Input.Put put -> new Reply.Responded<>(new Output.Changed(true), kv.put(key, own(put.value())));
            case Input.Delete _ -> {
                TransactionResult result =
                        kv.txn().then(Operation.delete(KeyRange.key(key))).commit();
                boolean deleted = !result.results().getFirst().equals(new OperationResult.Deleted(0));
                yield new Reply.Responded<>(new Output.Changed(deleted), result.revision());
            }
            case Input.PutIfAbsent put ->
                responded(kv.txn()
                        .ifAbsent(key)
                        .then(Operation.put(key, own(put.value())))
                        .commit());
            case Input.CompareAndSet swap ->
                responded(kv.txn()
                        .ifValue(key, own(swap.expected()))
                        .then(Operation.put(key, own(swap.value())))
                        .commit());
        };
    }

    private static Reply<Output> responded(TransactionResult result) {
        return new Reply.Responded<>(new Output.Changed(result.succeeded()), result.revision());
    }

    static Bytes own(meridian.base.Bytes bytes) {
        return Bytes.of(bytes.array());
    }

    @Override
    public void retryNow() {
        // It decides that by itself.
    }

    @Override
    public void close() {
        client.close();
    }
}
