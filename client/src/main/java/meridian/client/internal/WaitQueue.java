package meridian.client.internal;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.client.Bytes;
import meridian.client.Fence;
import meridian.client.KeyRange;
import meridian.client.KeyValue;
import meridian.client.KeyValues;
import meridian.client.Operation;
import meridian.client.ReadOptions;
import meridian.client.Session;
import meridian.client.SessionLostException;
import meridian.client.Transaction;

/**
 * The queue of a name in etcd's layout: each contender has the key {@code name/<its lease>}, and the oldest one holds.
 * A session has only one key there, so a retry after a failure keeps its position.
 */
public record WaitQueue(Calls calls, Bytes name) implements QueuedResource {
    /** Returns the keys of all holders and waiters. */
    static KeyRange keys(Bytes name) {
        return KeyRange.prefix(Bytes.of(name.wire().concat(ByteString.copyFromUtf8("/"))));
    }

    private Bytes key(Session session) {
        return Bytes.of(keys(name)
                .start()
                .concat(ByteString.copyFromUtf8(session.lease().name())));
    }

    @Override
    public Ticket enter(Session session, Deadline deadline) throws InterruptedException {
        LockRequest message = LockRequest.newBuilder()
                .setName(name.wire())
                .setLease(session.lease().id())
                .build();
        Request<LockRequest, LockResponse, Bytes> request = Request.of(
                        LockGrpc.getLockMethod(),
                        message,
                        Idempotency.REPEATABLE,
                        (LockResponse response) -> Bytes.of(response.getKey()))
                .waiting();
        PendingCall<LockRequest, LockResponse, Bytes> locking = session.whileAlive(calls.call(request, deadline));
        Bytes key = locking.awaitResponse();
        return ticket(session, key, locking.attempts() > 1);
    }

    /** The key is created once per hold, so whenever it exists it gives the fence. */
    private Ticket ticket(Session session, Bytes key, boolean doubtful) throws InterruptedException {
        Optional<KeyValue> found =
                session.whileAlive(new KeyValues(calls).reading(key)).awaitResponse();
        KeyValue entry = found.orElseThrow(() -> new SessionLostException(
                "the lock " + name + " was lost as soon as it was got: its key " + key + " is gone", null));
        return new Ticket(session, key, new Fence(entry.createRevision()), doubtful);
    }

    @Override
    public boolean isFree(Session session) {
        Bytes own = key(session);
        return new KeyValues(calls)
                .list(keys(name), ReadOptions.DEFAULT.limited(2).withoutValues()).entries().stream()
                        .allMatch(it -> it.key().equals(own));
    }

    /**
     * Deletes only the key that was read: a duplicate request may arrive when the session holds by a new key of the
     * same name.
     */
    @Override
    public CompletableFuture<Boolean> leave(Session session) {
        return calls.call(KeyValues.read(key(session)).unlimited())
                .thenCompose(found ->
                        found.map(it -> leave(session, it)).orElseGet(() -> CompletableFuture.completedFuture(true)));
    }

    /**
     * Another attempt of the session may have written the key meanwhile, or a node deleted it; such attempts are
     * finite.
     */
    private CompletableFuture<Boolean> leave(Session session, KeyValue found) {
        return removing(new Transaction(calls).ifUnchanged(found), found.key())
                .thenCompose(removed -> removed ? CompletableFuture.completedFuture(true) : leave(session));
    }

    /** Guarded by the fence, so that it may be retried after an unknown outcome. */
    @Override
    public PendingCall<?, ?, Boolean> release(Ticket ticket) {
        return removing(
                new Transaction(calls).ifCreatedAt(ticket.key(), ticket.fence().number()), ticket.key());
    }

    private PendingCall<?, ?, Boolean> removing(Transaction condition, Bytes key) {
        TxnRequest message =
                condition.then(Operation.delete(KeyRange.key(key))).request().build();
        return calls.call(Request.of(KVGrpc.getTxnMethod(), message, Idempotency.REPEATABLE, TxnResponse::getSucceeded)
                .unlimited());
    }
}
