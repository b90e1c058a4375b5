package meridian.client.internal;

import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import java.util.concurrent.CompletableFuture;
import meridian.client.Bytes;
import meridian.client.Fence;
import meridian.client.Session;

/** The queue of an election: that of a lock, with a value in each key. */
public record Campaign(WaitQueue queue, Bytes value) implements QueuedResource {
    @Override
    public Ticket enter(Session session, Deadline deadline) throws InterruptedException {
        CampaignRequest message = CampaignRequest.newBuilder()
                .setName(queue.name().wire())
                .setLease(session.lease().id())
                .setValue(value.wire())
                .build();
        Request<CampaignRequest, CampaignResponse, LeaderKey> request = Request.of(
                        ElectionGrpc.getCampaignMethod(), message, Idempotency.REPEATABLE, CampaignResponse::getLeader)
                .waiting();
        PendingCall<CampaignRequest, CampaignResponse, LeaderKey> campaigning =
                session.whileAlive(queue.calls().call(request, deadline));
        LeaderKey won = campaigning.awaitResponse();
        return new Ticket(session, Bytes.of(won.getKey()), new Fence(won.getRev()), campaigning.attempts() > 1);
    }

    @Override
    public boolean isFree(Session session) {
        return queue.isFree(session);
    }

    @Override
    public CompletableFuture<?> leave(Session session) {
        return queue.leave(session);
    }

    @Override
    public PendingCall<?, ?, Boolean> release(Ticket ticket) {
        return queue.release(ticket);
    }
}
