package meridian.client;

import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.client.internal.Calls;
import meridian.client.internal.Converters;
import meridian.client.internal.Deadline;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.Request;
import meridian.client.internal.Staleness;

/**
 * The key-value store. Reads see all previously acknowledged writes, on any node. A write that returns is on the disks
 * of a majority.
 *
 * <p>The methods that end in {@code Async} return immediately. Canceling their future cancels the call, but the request
 * may still be applied. All others block, at most for the client's timeout.
 */
public final class KeyValues {
    private final Calls calls;

    public KeyValues(Calls calls) {
        this.calls = calls;
    }

    /** Returns the key and its value, if it exists. */
    public Optional<KeyValue> get(String key) {
        return get(Bytes.utf8(key));
    }

    /** Returns the key and its value, if it exists. */
    public Optional<KeyValue> get(Bytes key) {
        return reading(key).now();
    }

    /** Runs {@link #get(Bytes)} asynchronously. */
    public CompletableFuture<Optional<KeyValue>> getAsync(Bytes key) {
        return reading(key);
    }

    /** Runs {@link #get(String)} asynchronously. */
    public CompletableFuture<Optional<KeyValue>> getAsync(String key) {
        return reading(Bytes.utf8(key));
    }

    /** Returns all keys of a range, with their values. */
    public Listing list(KeyRange range) {
        return list(range, ReadOptions.DEFAULT);
    }

    /** Returns the keys of a range. */
    public Listing list(KeyRange range, ReadOptions options) {
        return listing(range, options).now();
    }

    /** Runs {@link #list(KeyRange, ReadOptions)} asynchronously. */
    public CompletableFuture<Listing> listAsync(KeyRange range, ReadOptions options) {
        return listing(range, options);
    }

    /** Writes a key, and returns the write's revision. */
    public long put(String key, String value) {
        return put(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Writes a key, and returns the write's revision. */
    public long put(Bytes key, Bytes value) {
        return putting(new Operation.Put(key, value, 0)).now();
    }

    /** Writes a key attached to the lease, and returns the write's revision. */
    public long put(Bytes key, Bytes value, Lease lease) {
        return putting(new Operation.Put(key, value, lease.id())).now();
    }

    /** Runs {@link #put(String, String)} asynchronously. */
    public CompletableFuture<Long> putAsync(String key, String value) {
        return putAsync(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Runs {@link #put(Bytes, Bytes)} asynchronously. */
    public CompletableFuture<Long> putAsync(Bytes key, Bytes value) {
        return putting(new Operation.Put(key, value, 0));
    }

    /** Runs {@link #put(Bytes, Bytes, Lease)} asynchronously. */
    public CompletableFuture<Long> putAsync(Bytes key, Bytes value, Lease lease) {
        return putting(new Operation.Put(key, value, lease.id()));
    }

    /** Deletes a key. False if it did not exist. */
    public boolean delete(String key) {
        return delete(KeyRange.key(key)) > 0;
    }

    /** Deletes a key. False if it did not exist. */
    public boolean delete(Bytes key) {
        return delete(KeyRange.key(key)) > 0;
    }

    /** Deletes all keys of a range, and returns their count. */
    public long delete(KeyRange range) {
        return deleting(range).now();
    }

    /** Runs {@link #delete(KeyRange)} asynchronously. */
    public CompletableFuture<Long> deleteAsync(KeyRange range) {
        return deleting(range);
    }

    /**
     * Runs a function that reads and writes keys as one strictly serializable transaction, and returns its result. It runs again if
     * another client has changed what it read, so it should have no other effects. If it throws, nothing is written.
     *
     * @throws NotAppliedException if it still conflicts after the client's timeout
     * @throws OutcomeUnknownException if it may have been committed; it is not run again
     */
    public <T> T transact(Function<OptimisticTransaction, T> work) {
        return OptimisticTransaction.run(this, Deadline.in(calls.settings().timeLimit()), work);
    }

    /** Returns the name by which requests to a sharded space refer to a key of another space. */
    public static Bytes inSpace(String space, Bytes key) {
        return Bytes.of(Bytes.utf8(inSpace(space, "")).wire().concat(key.wire()));
    }

    /** Returns the name by which requests to a sharded space refer to a key of another space. */
    public static String inSpace(String space, String key) {
        return "meridian/space/" + space + "/" + key;
    }

    /** Begins a transaction. */
    public Transaction txn() {
        return new Transaction(calls);
    }

    public PendingCall<RangeRequest, RangeResponse, Optional<KeyValue>> reading(Bytes key) {
        return calls.call(read(key));
    }

    public static Request<RangeRequest, RangeResponse, Optional<KeyValue>> read(Bytes key) {
        RangeRequest message = Converters.range(KeyRange.key(key), ReadOptions.DEFAULT);
        return Request.of(
                KVGrpc.getRangeMethod(),
                message,
                Idempotency.READ,
                response -> response.getKvsList().stream().findFirst().map(KeyValue::of));
    }

    private PendingCall<RangeRequest, RangeResponse, Listing> listing(KeyRange range, ReadOptions options) {
        return listing(range, options, Deadline.in(calls.settings().timeLimit()));
    }

    public PendingCall<RangeRequest, RangeResponse, Listing> listing(
            KeyRange range, ReadOptions options, Deadline deadline) {
        Staleness staleness = new Staleness();
        var request = Request.of(
                KVGrpc.getRangeMethod(),
                Converters.range(range, options),
                Idempotency.READ,
                (RangeResponse response) ->
                        Listing.of(response, response.getHeader().getRevision()).aged(staleness.age()));
        if (!options.maxAge().isZero()) {
            return calls.call(request.notFresh().through(staleness.atMost(options.maxAge())), deadline);
        }
        return calls.call(options.mayBeOld() ? request.notFresh() : request, deadline);
    }

    private PendingCall<PutRequest, PutResponse, Long> putting(Operation.Put put) {
        return calls.call(Request.of(
                KVGrpc.getPutMethod(),
                Converters.put(put),
                Idempotency.WRITE,
                response -> response.getHeader().getRevision()));
    }

    private PendingCall<DeleteRangeRequest, DeleteRangeResponse, Long> deleting(KeyRange range) {
        return calls.call(Request.of(
                KVGrpc.getDeleteRangeMethod(),
                Converters.delete(range),
                Idempotency.WRITE,
                DeleteRangeResponse::getDeleted));
    }
}
