package meridian.edge.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameReader;
import io.netty.handler.codec.http2.Http2PromisedRequestVerifier;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import meridian.edge.http.FrameQuota;
import meridian.edge.http.FrameRules;
import meridian.edge.http.StreamHistory;
import meridian.edge.proxy.Deadlines.Deadline;
import org.jspecify.annotations.Nullable;

/** Builds the downstream HTTP/2 handler, with our own validation in front of Netty's. */
final class ClientFrames extends AbstractHttp2ConnectionHandlerBuilder<ClientStreams, ClientFrames> {
    /** Stream window: how much of a request may be buffered until its origin reads it. */
    private static final int WINDOW_BYTES = 1 << 20;

    /** Connection window, larger so that one stalled request blocks no others. */
    private static final int SHARED_WINDOW_BYTES = 2 << 20;

    /** Limit on small CONTINUATION frames. */
    private static final int SMALL_CONTINUATIONS_MAX = 16;

    /** PING and SETTINGS acknowledgements that a client may leave unread. */
    private static final int UNREAD_ACKNOWLEDGEMENTS_MAX = 1000;

    private final Sender sender;
    private final HttpConfig config;
    private final Deadline unused;

    private ClientFrames(Sender sender, HttpConfig config, Deadline unused) {
        this.sender = sender;
        this.config = config;
        this.unused = unused;
    }

    static ClientStreams streams(Channel channel, Sender sender) {
        HttpConfig config = sender.loop().snapshot().http();
        Deadline unused = sender.loop().deadlines().begin(channel::close);
        unused.in(config.headIdle());
        channel.closeFuture().addListener(_ -> unused.stop());
        return new ClientFrames(sender, config, unused)
                .connection(newConnection())
                // Streams that are open at shutdown have their own deadlines.
                .gracefulShutdownTimeoutMillis(-1)
                .initialSettings(Http2Settings.defaultSettings()
                        .maxConcurrentStreams(config.streamsMax())
                        .maxHeaderListSize(config.headersMax())
                        .initialWindowSize(WINDOW_BYTES))
                .encoderEnforceMaxQueuedControlFrames(UNREAD_ACKNOWLEDGEMENTS_MAX)
                // Provoked resets cost as much as the client's own (CVE-2025-8671).
                .encoderEnforceMaxRstFramesPerWindow(config.resetsMax(), (int) FrameQuota.SPAN.toSeconds())
                .build();
    }

    /** Streams are scheduled fairly. */
    private static Http2Connection newConnection() {
        Http2Connection connection = new DefaultHttp2Connection(true);
        connection
                .remote()
                .flowController(
                        new DefaultHttp2RemoteFlowController(connection, new UniformStreamByteDistributor(connection)));
        return connection;
    }

    /** Wraps Netty's frame reader with our validation. */
    @Override
    protected ClientStreams build(
            Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
        decoder.close();
        StreamHistory history = new StreamHistory(encoder.connection(), unused, config.keepAlive());
        FrameQuota quota = new FrameQuota(config, sender.loop().deadlines());
        Http2ConnectionDecoder local = new DefaultHttp2ConnectionDecoder(
                encoder.connection(),
                encoder,
                new Reader(history, quota, config.headersMax()),
                Http2PromisedRequestVerifier.ALWAYS_VERIFY,
                true,
                true,
                true);
        return new ClientStreams(local, encoder, settings, sender, SHARED_WINDOW_BYTES);
    }

    private static final class Reader implements Http2FrameReader {
        private final Http2FrameReader bytes;
        private final StreamHistory history;
        private final FrameQuota quota;
        private @Nullable Http2FrameListener codec;
        private @Nullable FrameRules rules;

        private Reader(StreamHistory history, FrameQuota quota, int headersMax) {
            this.bytes = new DefaultHttp2FrameReader(
                    new DefaultHttp2HeadersDecoder(true, true, headersMax), SMALL_CONTINUATIONS_MAX);
            this.history = history;
            this.quota = quota;
        }

        /** The codec switches listeners after the first SETTINGS frame. */
        @Override
        public void readFrame(ChannelHandlerContext context, ByteBuf in, Http2FrameListener listener)
                throws Http2Exception {
            FrameRules current = rules;
            if (current == null || !listener.equals(codec)) {
                current = new FrameRules(listener, history, quota);
                rules = current;
                codec = listener;
            }
            try {
                bytes.readFrame(context, in, current);
            } catch (Http2Exception.StreamException e) {
                history.cutOff(e.streamId());
                throw e;
            }
        }

        @Override
        public Configuration configuration() {
            return bytes.configuration();
        }

        @Override
        public void close() {
            bytes.close();
        }
    }
}
