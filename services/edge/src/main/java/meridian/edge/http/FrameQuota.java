package meridian.edge.http;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.time.Duration;
import meridian.edge.proxy.Deadlines;
import meridian.edge.proxy.HttpConfig;

/** Per-connection rate limit for frames that are cheap for the client to send. */
public final class FrameQuota {
    /** The period of the limits. */
    public static final Duration SPAN = Duration.ofSeconds(30);

    private final Deadlines deadlines;
    private final int resetsMax;
    private final int idleMax;
    private long begun;
    private int resets;
    private int idle;

    public FrameQuota(HttpConfig config, Deadlines deadlines) {
        this.deadlines = deadlines;
        this.resetsMax = config.resetsMax();
        this.idleMax = config.idleFramesMax();
        this.begun = deadlines.now();
    }

    /** For a cancelled request (CVE-2023-44487). */
    void takeReset() throws Http2Exception {
        renew();
        if (++resets > resetsMax) {
            throw tooMany("resets-max", resetsMax);
        }
    }

    /** For a frame that carries neither a request nor data. */
    void takeIdle() throws Http2Exception {
        renew();
        if (++idle > idleMax) {
            throw tooMany("idle-frames-max", idleMax);
        }
    }

    private void renew() {
        long now = deadlines.now();
        if (now - begun > SPAN.toNanos()) {
            begun = now;
            resets = 0;
            idle = 0;
        }
    }

    private static Http2Exception tooMany(String limit, int max) {
        return Http2Exception.connectionError(
                Http2Error.ENHANCE_YOUR_CALM, "More than %s of %d in %d seconds", limit, max, SPAN.toSeconds());
    }
}
