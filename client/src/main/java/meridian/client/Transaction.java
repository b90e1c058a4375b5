package meridian.client;

import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.Compare.CompareResult;
import io.etcd.jetcd.api.Compare.CompareTarget;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.concurrent.CompletableFuture;
import meridian.client.internal.Calls;
import meridian.client.internal.Converters;
import meridian.client.internal.Idempotency;
import meridian.client.internal.PendingCall;
import meridian.client.internal.Request;

/**
 * If all of some conditions hold, do this, and otherwise that; all of it at one revision, or nothing.
 *
 * <pre>{@code
 * kv.txn().ifHeld(hold).then(Operation.put("report", "done")).commit().succeeded()
 * }</pre>
 *
 * <p>For one thread, and to be committed once.
 */
public final class Transaction {
    private final Calls calls;
    private final TxnRequest.Builder request = TxnRequest.newBuilder();

    public Transaction(Calls calls) {
        this.calls = calls;
    }

    /** Requires that the hold's lock, permits or leadership is still held. This checks the fence. */
    public Transaction ifHeld(Hold hold) {
        return ifCreatedAt(hold.key(), hold.fence().number());
    }

    /**
     * Adds the condition of {@link #ifHeld(Hold)}, for a transaction in a sharded space and a hold in the named one.
     */
    public Transaction ifHeld(String space, Hold hold) {
        return ifCreatedAt(KeyValues.inSpace(space, hold.key()), hold.fence().number());
    }

    /** Requires that the key does not exist. */
    public Transaction ifAbsent(Bytes key) {
        return ifCreatedAt(key, 0);
    }

    /** Requires that the key does not exist. */
    public Transaction ifAbsent(String key) {
        return ifAbsent(Bytes.utf8(key));
    }

    /** Requires that the key exists. */
    public Transaction ifPresent(Bytes key) {
        return given(compare(key, CompareTarget.CREATE, CompareResult.GREATER).setCreateRevision(0));
    }

    /** Requires that the key exists. */
    public Transaction ifPresent(String key) {
        return ifPresent(Bytes.utf8(key));
    }

    /** Requires that the key has this value. */
    public Transaction ifValue(Bytes key, Bytes value) {
        return given(compare(key, CompareTarget.VALUE, CompareResult.EQUAL).setValue(value.wire()));
    }

    /** Requires that the key has this value. */
    public Transaction ifValue(String key, String value) {
        return ifValue(Bytes.utf8(key), Bytes.utf8(value));
    }

    /** Requires that the key was last modified at this revision: it is unchanged since it was read. */
    public Transaction ifUnchangedSince(Bytes key, long modRevision) {
        return given(compare(key, CompareTarget.MOD, CompareResult.EQUAL).setModRevision(modRevision));
    }

    /** Requires that the key is as it was read. */
    public Transaction ifUnchanged(KeyValue read) {
        return ifUnchangedSince(read.key(), read.modRevision());
    }

    /** Requires that the key was created at this revision, or for 0 that it does not exist. */
    public Transaction ifCreatedAt(Bytes key, long createRevision) {
        return given(compare(key, CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(createRevision));
    }

    /** Requires that no key of the range was written after the revision. It does not notice deletions. */
    Transaction ifNoneNewer(KeyRange range, long revision) {
        return given(compare(Bytes.of(range.start()), CompareTarget.MOD, CompareResult.LESS)
                .setRangeEnd(range.end())
                .setModRevision(revision + 1));
    }

    private static Compare.Builder compare(Bytes key, CompareTarget target, CompareResult result) {
        return Compare.newBuilder()
                .setKey(KeyRange.key(key).start())
                .setTarget(target)
                .setResult(result);
    }

    private Transaction given(Compare.Builder condition) {
        request.addCompare(condition);
        return this;
    }

    /** Sets the operations to run if all conditions hold, or if there are none. */
    public Transaction then(Operation... operations) {
        for (Operation operation : operations) {
            request.addSuccess(Converters.of(operation));
        }
        return this;
    }

    /** Sets the operations to run if a condition does not hold. */
    public Transaction orElse(Operation... operations) {
        for (Operation operation : operations) {
            request.addFailure(Converters.of(operation));
        }
        return this;
    }

    /** Executes the transaction. */
    public TransactionResult commit() {
        return committing().now();
    }

    /** Executes the transaction asynchronously. */
    public CompletableFuture<TransactionResult> commitAsync() {
        return committing();
    }

    private PendingCall<TxnRequest, TxnResponse, TransactionResult> committing() {
        return calls.call(Request.of(KVGrpc.getTxnMethod(), request.build(), effect(), TransactionResult::of));
    }

    /** Returns the underlying request, for conditions and operations that the other methods cannot express. */
    public TxnRequest.Builder request() {
        return request;
    }

    private Idempotency effect() {
        boolean reads = request.getSuccessList().stream().allMatch(it -> it.hasRequestRange())
                && request.getFailureList().stream().allMatch(it -> it.hasRequestRange());
        return reads ? Idempotency.READ : Idempotency.WRITE;
    }
}
