package meridian.client.internal;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Bytes;
import meridian.client.Fence;
import meridian.client.InvalidRequestException;
import meridian.client.Machine;
import meridian.client.NotAppliedException;
import meridian.client.OutcomeUnknownException;
import meridian.client.Session;
import meridian.client.SessionLostException;
import meridian.protocol.AcquireRequest;
import meridian.protocol.AcquireResponse;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.DrainPermitsRequest;

/**
 * Acquires coordination resources, each through a dedicated session. So a waiter can retry on another node and keep its
 * position, and closing the session releases whatever it holds or waits for, even after an unknown outcome.
 *
 * @param sessions opens a new one each time
 */
public record DedicatedSessions(Calls calls, Supplier<Session> sessions) {
    /** An acquired resource. Its session ends with it. */
    public record Won(Ticket ticket, int permits) {}

    /** The acquire request. */
    private interface Query {
        PendingCall<?, AcquireResponse, AcquireResponse> request(Session session);
    }

    /** Waits for it. Empty on timeout. */
    public Optional<Won> acquire(AcquireRequest demand, Deadline deadline) throws InterruptedException {
        while (true) {
            try {
                return request(session -> acquiring(demand, session, deadline));
            } catch (OutcomeUnknownException | SessionLostException e) {
                if (deadline.isWithin(calls.settings().retryPauseMax())) {
                    return Optional.empty();
                }
                if (calls.awaitClosing(Deadline.in(calls.settings().retryPauseMax()))) {
                    throw e;
                }
            }
        }
    }

    /** Acquires it if it is available immediately. */
    public Optional<Won> acquireNow(AcquireRequest demand) {
        return uninterrupted(session -> acquiring(demand, session, new Deadline(Machine.nanos())));
    }

    public Optional<Won> drain(ByteString name) {
        return uninterrupted(session -> calls.call(Request.of(
                CoordinationGrpc.getDrainPermitsMethod(),
                DrainPermitsRequest.newBuilder()
                        .setName(name)
                        .setSession(session.lease().id())
                        .build(),
                Idempotency.WRITE,
                response -> response)));
    }

    /**
     * Sends a request even if the thread was interrupted before. It is for requests that do not wait for other clients,
     * so that the client's timeout ends them soon enough.
     */
    private Optional<Won> uninterrupted(Query question) {
        boolean interrupted = Thread.interrupted();
        try {
            return request(question);
        } catch (InterruptedException e) {
            interrupted = true;
            throw new NotAppliedException("it was interrupted, and releases anything it may have acquired", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sends a request in a new session, which is kept only if it has acquired a hold. */
    private Optional<Won> request(Query question) throws InterruptedException {
        Session session = sessions.get();
        boolean won = false;
        try {
            PendingCall<?, AcquireResponse, AcquireResponse> requesting = session.whileAlive(question.request(session));
            AcquireResponse response = requesting.awaitResponse();
            won = response.hasHold();
            return won ? Optional.of(won(session, response, requesting.attempts() > 1)) : Optional.empty();
        } catch (InvalidRequestException e) {
            throw Failures.lostIfSo(e, session);
        } finally {
            if (!won) {
                session.end(Deadline.in(session.lease().timeToLive()));
            }
        }
    }

    private static Won won(Session session, AcquireResponse response, boolean doubtful) {
        meridian.protocol.Hold hold = response.getHold();
        return new Won(
                new Ticket(session, Bytes.of(hold.getKey()), new Fence(hold.getFence()), doubtful), hold.getPermits());
    }

    /** The node gets the wait timeout, plus one attempt timeout to report that it expired. */
    private PendingCall<?, AcquireResponse, AcquireResponse> acquiring(
            AcquireRequest demand, Session session, Deadline deadline) {
        Duration timeout = Duration.ofNanos(Math.max(0, deadline.remainingNanos()));
        AcquireRequest message = demand.toBuilder()
                .setSession(session.lease().id())
                .setPatienceMillis(timeout.toMillis())
                .build();
        Request<AcquireRequest, AcquireResponse, AcquireResponse> request = Request.of(
                        CoordinationGrpc.getAcquireMethod(),
                        message,
                        Idempotency.REPEATABLE,
                        (AcquireResponse response) -> response)
                .waiting();
        return calls.call(request, Deadline.in(timeout.plus(calls.settings().timeLimit())));
    }
}
