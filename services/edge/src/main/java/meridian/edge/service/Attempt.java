package meridian.edge.service;

import meridian.base.Invariant;
import meridian.edge.balance.Endpoint;

/**
 * A request slot at an endpoint, held until {@link #ended} is called, which must happen exactly once. Confined to one
 * event loop.
 */
public final class Attempt implements Choice {
    private static final int FAILED_FROM = 500;
    private static final int BAD_GATEWAY = 502;
    private static final int GATEWAY_TIMEOUT = 504;

    private final Service service;
    private final ServiceEndpoint member;
    private final boolean retry;
    private final long begun;
    private long latencyNanos;
    private int status;
    private boolean over;

    Attempt(Service service, ServiceEndpoint member, boolean retry, long begun) {
        this.service = service;
        this.member = member;
        this.retry = retry;
        this.begun = begun;
    }

    public Endpoint endpoint() {
        return member.endpoint();
    }

    /** The response headers arrived; not for interim responses (1xx). */
    public void responded(int newStatus) {
        long now = service.nanos();
        status = newStatus;
        latencyNanos = now - begun;
        service.responded(now, latencyNanos);
        member.stats().responded(latencyNanos, status >= FAILED_FROM);
    }

    public void ended(AttemptOutcome ending) {
        Invariant.check(!over, "an attempt ended twice");
        over = true;
        boolean hasResponse = status != 0;
        boolean isBroken = switch (ending) {
            case COMPLETE, CLIENT_LEFT -> false;
            case CONNECT_FAILED, TIMED_OUT, BROKEN -> true;
        };
        if (!hasResponse && !isBroken) {
            member.endpoint().ended();
            service.left(retry);
            return;
        }
        long now = service.nanos();
        long latency = hasResponse ? latencyNanos : now - begun;
        boolean isUnanswered = isBroken || (status >= BAD_GATEWAY && status <= GATEWAY_TIMEOUT);
        boolean isFailed = isBroken || status >= FAILED_FROM;
        member.endpoint().ended(now, latency, isFailed);
        service.left(retry);
        service.learned(member, latency, isFailed, isUnanswered);
    }
}
