package meridian.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.time.Duration;
import meridian.base.Ticker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTP/2 flood protection: counts frames that are cheap for a client but costly for us, and closes a connection that
 * sends too many: reset requests (CVE-2023-44487), requests that we must reset (CVE-2025-8671), and settings, priority
 * and empty data frames. gRPC's own handler limits only pings.
 */
final class FrameQuota extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(FrameQuota.class);
    private static final Duration SPAN = Duration.ofSeconds(30);
    private static final int RESETS_MAX = 2_000;
    private static final int IDLE_MAX = 2_000;
    private static final int END_STREAM = 0x1;

    private final Ticker ticker;
    private final Frames fromClient =
            new Frames(Http2CodecUtil.connectionPrefaceBuf().readableBytes());
    private final Frames toClient = new Frames(0);
    private long begun;
    private int resets;
    private int idle;

    public FrameQuota(Ticker ticker) {
        this.ticker = ticker;
        this.begun = ticker.nanos();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes && !fromClient.take(bytes, this::isAllowed)) {
            LOG.debug(
                    "{} sent too many empty or control frames",
                    context.channel().remoteAddress());
            bytes.release();
            context.close();
            return;
        }
        context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean isAllowed = !(message instanceof ByteBuf bytes)
                || toClient.take(bytes, (type, _, _) -> type != Http2FrameTypes.RST_STREAM || takeReset());
        context.write(message, promise);
        if (!isAllowed) {
            LOG.debug("{} caused too many stream resets", context.channel().remoteAddress());
            context.close();
        }
    }

    private boolean isAllowed(int type, int flags, int length) {
        return switch (type) {
            case Http2FrameTypes.RST_STREAM -> takeReset();
            case Http2FrameTypes.DATA -> length > 0 || (flags & END_STREAM) != 0 || takeIdle();
            case Http2FrameTypes.HEADERS,
                    Http2FrameTypes.CONTINUATION,
                    Http2FrameTypes.PING,
                    Http2FrameTypes.WINDOW_UPDATE,
                    Http2FrameTypes.GO_AWAY -> true;
            default -> takeIdle();
        };
    }

    private boolean takeReset() {
        renew();
        return ++resets <= RESETS_MAX;
    }

    private boolean takeIdle() {
        renew();
        return ++idle <= IDLE_MAX;
    }

    private void renew() {
        long now = ticker.nanos();
        if (now - begun > SPAN.toNanos()) {
            begun = now;
            resets = 0;
            idle = 0;
        }
    }

    @FunctionalInterface
    private interface Rule {
        boolean allows(int type, int flags, int length);
    }

    /** Finds frame boundaries in the passing bytes, without changing them. */
    private static final class Frames {
        private final byte[] head = new byte[Http2CodecUtil.FRAME_HEADER_LENGTH];
        private int headBytes;
        private int toSkip;

        /** @param toSkip bytes before the first frame */
        Frames(int toSkip) {
            this.toSkip = toSkip;
        }

        boolean take(ByteBuf bytes, Rule rule) {
            int at = bytes.readerIndex();
            boolean isAllowed = true;
            while (at < bytes.writerIndex()) {
                int here = bytes.writerIndex() - at;
                if (toSkip > 0) {
                    int skipped = Math.min(toSkip, here);
                    toSkip -= skipped;
                    at += skipped;
                    continue;
                }
                int taken = Math.min(head.length - headBytes, here);
                bytes.getBytes(at, head, headBytes, taken);
                headBytes += taken;
                at += taken;
                if (headBytes == head.length) {
                    headBytes = 0;
                    toSkip = (head[0] & 0xff) << 16 | (head[1] & 0xff) << 8 | (head[2] & 0xff);
                    isAllowed &= rule.allows(head[3], head[4], toSkip);
                }
            }
            return isAllowed;
        }
    }
}
