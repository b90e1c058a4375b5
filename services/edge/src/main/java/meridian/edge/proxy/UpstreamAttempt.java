package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Objects;
import meridian.edge.service.Attempt;
import meridian.edge.service.AttemptOutcome;
import org.jspecify.annotations.Nullable;

/** One attempt to get a response from an origin. */
final class UpstreamAttempt implements OriginUser, OriginPool.Taker {
    private final Relay relay;
    private final Attempt attempt;
    private @Nullable OriginSide origin;
    private boolean over;

    UpstreamAttempt(Relay relay, Attempt attempt) {
        this.relay = relay;
        this.attempt = attempt;
    }

    /** Available only once it is connected. */
    @Nullable
    OriginSide origin() {
        return origin;
    }

    @Override
    public boolean take(OriginSide side) {
        if (over) {
            return false;
        }
        origin = side;
        side.serve(this, relay.head());
        relay.connected(side);
        return true;
    }

    @Override
    public void unreachable(String why) {
        if (end(AttemptOutcome.CONNECT_FAILED)) {
            relay.failed(this, AttemptOutcome.CONNECT_FAILED, why);
        }
    }

    /** Treated as a connect failure: the request was not processed. */
    @Override
    public void refused(String why) {
        unreachable(why);
    }

    @Override
    public void interim(HttpResponse head) {
        relay.interim(head);
    }

    @Override
    public void head(HttpResponse head) {
        attempt.responded(head.status().code());
        relay.responded(this, head);
    }

    @Override
    public void content(HttpContent part) {
        relay.respond(part);
    }

    @Override
    public void last(LastHttpContent part) {
        OriginSide side = Objects.requireNonNull(origin, "a responding origin is connected");
        if (relay.hasSwitched()) {
            relay.tunnel(this, side);
        } else if (end(AttemptOutcome.COMPLETE)) {
            relay.responseEnded(part, side);
        } else {
            part.release();
        }
    }

    @Override
    public void pause() {
        relay.flushResponse();
    }

    @Override
    public void writable() {
        relay.originWritable();
    }

    @Override
    public void broken(String why) {
        boolean wasUsed = origin != null && origin.hasServed();
        if (end(AttemptOutcome.BROKEN)) {
            relay.broken(this, why, wasUsed);
        }
    }

    /** Records the outcome once; false if it was already recorded. */
    boolean end(AttemptOutcome ending) {
        if (over) {
            return false;
        }
        over = true;
        attempt.ended(ending);
        return true;
    }

    /** Abandons this origin, and ignores anything that it still sends. */
    void abandon(AttemptOutcome ending) {
        if (end(ending) && origin != null) {
            if (ending == AttemptOutcome.TIMED_OUT) {
                origin.abort();
            } else {
                origin.abandon();
            }
        }
    }
}
