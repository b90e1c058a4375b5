package meridian.edge.proxy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.List;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.service.Attempt;
import meridian.edge.service.AttemptOutcome;
import org.jspecify.annotations.Nullable;

/** A request mirrored to a second service. Its response is ignored. */
final class MirroredRequest implements OriginUser, OriginPool.Taker {
    private final HttpRequest head;
    private final List<HttpContent> body;
    private final Attempt attempt;
    private final OriginPool origins;
    private final Deadline deadline;
    private @Nullable OriginSide origin;
    private boolean isOver;

    /**
     * @param body ownership is transferred
     * @param timeout for the whole exchange
     */
    MirroredRequest(HttpRequest head, List<HttpContent> body, Attempt attempt, LoopContext loop, Duration timeout) {
        this.head = new DefaultHttpRequest(
                head.protocolVersion(),
                head.method(),
                head.uri(),
                head.headers().copy());
        this.body = body;
        this.attempt = attempt;
        this.origins = loop.origins();
        this.deadline = loop.deadlines().begin(this::timeUp);
        deadline.in(timeout);
    }

    private void timeUp() {
        if (origin == null) {
            body.forEach(HttpContent::release);
            end(AttemptOutcome.CONNECT_FAILED);
        } else {
            origin.abort();
            end(AttemptOutcome.TIMED_OUT);
        }
    }

    private void end(AttemptOutcome ending) {
        isOver = true;
        deadline.stop();
        attempt.ended(ending);
    }

    @Override
    public boolean take(OriginSide side) {
        if (isOver) {
            return false;
        }
        origin = side;
        side.serve(this, head);
        body.forEach(side::write);
        side.flush();
        return true;
    }

    @Override
    public void unreachable(String why) {
        if (!isOver) {
            body.forEach(HttpContent::release);
            end(AttemptOutcome.CONNECT_FAILED);
        }
    }

    @Override
    public void interim(HttpResponse interim) {}

    @Override
    public void head(HttpResponse response) {
        attempt.responded(response.status().code());
    }

    @Override
    public void content(HttpContent part) {
        part.release();
    }

    @Override
    public void last(LastHttpContent part) {
        part.release();
        end(AttemptOutcome.COMPLETE);
        if (origin != null) {
            origins.give(origin);
        }
    }

    @Override
    public void pause() {}

    @Override
    public void writable() {}

    @Override
    public void broken(String why) {
        if (!isOver) {
            end(AttemptOutcome.BROKEN);
        }
    }

    @Override
    public void refused(String why) {
        broken(why);
    }
}
