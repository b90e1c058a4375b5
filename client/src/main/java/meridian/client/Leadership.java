package meridian.client;

import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.ProclaimRequest;
import meridian.client.internal.Calls;
import meridian.client.internal.Failures;
import meridian.client.internal.Idempotency;
import meridian.client.internal.ReentrantHold;
import meridian.client.internal.Request;

/** A won election. When it is lost, another candidate may lead: use {@link #onLost} to stop the leader's work. */
public final class Leadership extends Hold {
    private final Calls calls;
    private final Bytes name;

    Leadership(Calls calls, Bytes name, ReentrantHold holding) {
        super(holding);
        this.calls = calls;
        this.name = name;
    }

    /**
     * Publishes a new value to the election's observers.
     *
     * @throws SessionLostException if this is no longer the leader
     */
    public void proclaim(Bytes value) {
        if (!isHeld()) {
            throw holding().loss();
        }
        ProclaimRequest message = ProclaimRequest.newBuilder()
                .setLeader(LeaderKey.newBuilder()
                        .setName(name.wire())
                        .setKey(key().wire())
                        .setRev(fence().number())
                        .setLease(session().lease().id()))
                .setValue(value.wire())
                .build();
        try {
            calls.call(Request.of(ElectionGrpc.getProclaimMethod(), message, Idempotency.WRITE, response -> true))
                    .now();
        } catch (InvalidRequestException e) {
            throw Failures.isLeaseGone(e)
                    ? new SessionLostException("the election " + name + " has another leader", e)
                    : e;
        }
    }

    /** Publishes a new value to the election's observers. */
    public void proclaim(String value) {
        proclaim(Bytes.utf8(value));
    }

    /** Hands over to the next candidate, as {@link #release}. */
    public boolean resign() {
        return release();
    }
}
