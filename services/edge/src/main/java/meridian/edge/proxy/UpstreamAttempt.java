package meridian.edge.proxy;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Objects;
import meridian.edge.service.Attempt;
import meridian.edge.service.AttemptOutcome;
import org.jspecify.annotations.Nullable;

/** One origin's chance to answer a request. */
final class UpstreamAttempt implements OriginUser, OriginPool.Taker {
    private final Relay relay;
    private final Attempt attempt;
    private @Nullable OriginSide origin;
    private boolean over;

    UpstreamAttempt(Relay relay, Attempt attempt) {
        this.relay = relay;
        this.attempt = attempt;
    }

    /** Nothing before it is connected. */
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

    /** As good as not reached: nobody can have acted. */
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
        attempt.answered(head.status().code());
        relay.answered(this, head);
    }

    @Override
    public void content(HttpContent part) {
        relay.answer(part);
    }

    @Override
    public void last(LastHttpContent part) {
        OriginSide side = Objects.requireNonNull(origin, "who answers is connected");
        if (relay.hasSwitched()) {
            relay.tunnel(this, side);
        } else if (end(AttemptOutcome.COMPLETE)) {
            relay.answerOver(part, side);
        } else {
            part.release();
        }
    }

    @Override
    public void pause() {
        relay.flushAnswer();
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

    /** Says once what came of it; false if that was said before. */
    boolean end(AttemptOutcome ending) {
        if (over) {
            return false;
        }
        over = true;
        attempt.ended(ending);
        return true;
    }

    /** Gives up on this origin, whatever it may still say. */
    void abandon(AttemptOutcome ending) {
        if (end(ending) && origin != null) {
            if (ending == AttemptOutcome.TIMED_OUT) {
                origin.giveUp();
            } else {
                origin.abandon();
            }
        }
    }
}
