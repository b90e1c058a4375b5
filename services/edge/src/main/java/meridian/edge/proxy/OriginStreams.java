package meridian.edge.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http2.DefaultHttp2WindowUpdateFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import meridian.edge.balance.Endpoint;
import meridian.edge.proxy.Deadlines.Deadline;
import meridian.edge.proxy.OriginPool.Taker;
import meridian.edge.service.Service;

/** One event loop's multiplexed HTTP/2 connections to origins. */
final class OriginStreams {
    /** Stream window: how much of a response may be buffered until its client reads it. */
    private static final int WINDOW_BYTES = 256 << 10;

    /** Connection window, large enough that stalled responses block no others. */
    private static final int SHARED_WINDOW_BYTES = 1 << 30;

    /** Per connection, until the origin announces its limit: the recommended minimum (RFC 9113, 6.5.2). */
    private static final int STREAMS_MAX = 100;

    private final Map<Endpoint, Links> links = new HashMap<>();
    private final OriginDialer dialer;
    private final OriginPool home;
    private final Deadlines deadlines;

    OriginStreams(OriginDialer dialer, OriginPool home, Deadlines deadlines) {
        this.dialer = dialer;
        this.home = home;
        this.deadlines = deadlines;
    }

    /** The connections to one endpoint. Requests wait while one is being established. */
    private static final class Links {
        private final List<Channel> open = new ArrayList<>(1);
        private final Deque<Taker> waiting = new ArrayDeque<>();
    }

    void open(Service service, Endpoint endpoint, Taker taker) {
        Links there = links.computeIfAbsent(endpoint, _ -> new Links());
        for (Channel link : there.open) {
            if (hasCapacity(link)) {
                openStream(service, endpoint, link, taker);
                return;
            }
        }
        there.waiting.add(taker);
        if (there.waiting.size() == 1) {
            connect(service, endpoint, there);
        }
    }

    private static boolean hasCapacity(Channel link) {
        Http2FrameCodec codec = link.pipeline().get(Http2FrameCodec.class);
        if (!link.isActive() || codec == null) {
            return false;
        }
        Http2Connection connection = codec.connection();
        return !connection.goAwayReceived() && connection.local().canOpenStream();
    }

    private void connect(Service service, Endpoint endpoint, Links there) {
        dialer.dial(service, endpoint, new OriginDialer.Caller() {
            @Override
            public void prepare(Channel link) {
                speak(link);
            }

            @Override
            public void connected(Channel link) {
                if (!hasCapacity(link)) {
                    unreachable("the connection closed immediately after connecting");
                    return;
                }
                link.write(new DefaultHttp2WindowUpdateFrame(SHARED_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE));
                there.open.add(link);
                link.closeFuture().addListener(_ -> closed(endpoint, there, link));
                closeUnused(link, service.config().timeouts().unused());
                serveWaiting(service, endpoint, there);
            }

            @Override
            public void unreachable(String why) {
                List<Taker> disappointed = List.copyOf(there.waiting);
                there.waiting.clear();
                disappointed.forEach(taker -> taker.unreachable(why));
            }
        });
    }

    private static void speak(Channel channel) {
        Http2FrameCodec codec = Http2FrameCodecBuilder.forClient()
                .initialSettings(
                        Http2Settings.defaultSettings().pushEnabled(false).initialWindowSize(WINDOW_BYTES))
                .build();
        codec.connection().local().maxActiveStreams(STREAMS_MAX);
        channel.pipeline().addLast(codec, new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
    }

    private void closeUnused(Channel link, Duration unusedMax) {
        Deadline unused = deadlines.begin(link::close);
        unused.in(unusedMax);
        link.closeFuture().addListener(_ -> unused.stop());
        Http2Connection connection = link.pipeline().get(Http2FrameCodec.class).connection();
        connection.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamActive(Http2Stream stream) {
                unused.clear();
            }

            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (connection.numActiveStreams() == 0) {
                    unused.in(unusedMax);
                }
            }
        });
    }

    private void serveWaiting(Service service, Endpoint endpoint, Links there) {
        List<Taker> served = List.copyOf(there.waiting);
        there.waiting.clear();
        served.forEach(taker -> open(service, endpoint, taker));
    }

    /** The connection gets no new requests, so it closes after the idle timeout. */
    void retire(Endpoint endpoint, Channel link) {
        Links there = links.get(endpoint);
        if (there != null) {
            there.open.remove(link);
        }
    }

    private void closed(Endpoint endpoint, Links there, Channel link) {
        there.open.remove(link);
        if (there.open.isEmpty() && there.waiting.isEmpty()) {
            links.remove(endpoint, there);
        }
    }

    private void openStream(Service service, Endpoint endpoint, Channel link, Taker taker) {
        new Http2StreamChannelBootstrap(link)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline()
                                .addLast(
                                        new Http2StreamFrameToHttpObjectCodec(false),
                                        new OriginSide(
                                                stream,
                                                endpoint,
                                                home,
                                                service.config().timeouts().unused(),
                                                deadlines,
                                                null));
                    }
                })
                .open()
                .addListener((io.netty.util.concurrent.Future<Channel> opened) -> {
                    if (!opened.isSuccess()) {
                        taker.unreachable(String.valueOf(opened.cause().getMessage()));
                    } else if (!taker.take(opened.getNow().pipeline().get(OriginSide.class))) {
                        opened.getNow().close();
                    }
                });
    }
}
