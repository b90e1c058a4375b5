package meridian.edge.http;

import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import meridian.edge.proxy.Deadlines.Deadline;

/** Tracks a connection's closed streams, and whether it has any open ones. */
public final class StreamHistory extends Http2ConnectionAdapter {
    private final Http2Connection connection;
    private final Deadline unused;
    private final Duration unusedMax;

    /** The last stream that we closed first or refused. The client cannot know yet, so more frames may arrive on it. */
    private int cutOff;

    /** The last stream that the client opened, accepted or not. */
    private int last;

    /** Stream ids between these two were skipped. */
    private int skippedAfter;

    private int skippedBefore;

    /** @param unused closes the connection when it has had no streams for too long */
    public StreamHistory(Http2Connection connection, Deadline unused, Duration unusedMax) {
        this.connection = connection;
        this.unused = unused;
        this.unusedMax = unusedMax;
        connection.addListener(this);
    }

    Http2Connection connection() {
        return connection;
    }

    @Override
    public void onStreamActive(Http2Stream stream) {
        unused.clear();
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        if (stream.isResetSent()) {
            cutOff(stream.id());
        }
        if (connection.numActiveStreams() == 0) {
            unused.in(unusedMax);
        }
    }

    public void cutOff(int id) {
        cutOff = Math.max(cutOff, id);
    }

    /** Whether we have closed it while the client may still have frames in flight. */
    boolean isCutOff(int id) {
        return id <= cutOff && connection.stream(id) == null;
    }

    boolean hasBegun(int id) {
        return id <= last;
    }

    /** Records a stream with a new highest id. */
    void begins(int id) {
        if (id - last > 2) {
            skippedAfter = last;
            skippedBefore = id;
        }
        last = id;
    }

    /** Handles headers for a closed or skipped stream. */
    void refuse(int id) throws Http2Exception {
        if (id > skippedAfter && id < skippedBefore) {
            throw Http2Exception.connectionError(
                    Http2Error.PROTOCOL_ERROR, "Stream %d begins after one with a higher number", id);
        }
        if (id > cutOff) {
            throw Http2Exception.connectionError(Http2Error.STREAM_CLOSED, "Headers for closed stream %d", id);
        }
    }
}
