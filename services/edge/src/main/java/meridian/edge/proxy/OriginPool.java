package meridian.edge.proxy;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestEncoder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import meridian.edge.balance.Endpoint;
import meridian.edge.http.ResponseDecoder;
import meridian.edge.service.Service;
import org.jspecify.annotations.Nullable;

/** One event loop's pool of idle connections to origins. */
final class OriginPool {
    private static final int LINE_MAX = 16 << 10;
    private static final int HEADERS_MAX = 128 << 10;
    private static final int PIECE_MAX = 64 << 10;

    private final Map<Endpoint, Deque<OriginSide>> unused = new HashMap<>();
    private final OriginDialer dialer;
    private final OriginStreams streams;
    private final Deadlines deadlines;

    OriginPool(OriginDialer dialer, Deadlines deadlines) {
        this.dialer = dialer;
        this.streams = new OriginStreams(dialer, this, deadlines);
        this.deadlines = deadlines;
    }

    /** Callbacks for acquiring a connection. One is called, now or later, on the event loop. */
    interface Taker {
        /** False if the connection is no longer needed. */
        boolean take(OriginSide side);

        void unreachable(String why);
    }

    void take(Service service, Endpoint endpoint, Taker taker) {
        switch (service.config().protocol()) {
            case HTTP1 -> takeUnused(service, endpoint, taker);
            case HTTP2 -> streams.open(service, endpoint, taker);
        }
    }

    /** Most recently used first, so that surplus connections idle out. */
    private void takeUnused(Service service, Endpoint endpoint, Taker taker) {
        OriginSide side = poll(endpoint);
        while (side != null && !side.isOpen()) {
            side = poll(endpoint);
        }
        if (side == null) {
            connect(service, endpoint, taker);
        } else {
            side.taken();
            taker.take(side);
        }
    }

    private @Nullable OriginSide poll(Endpoint endpoint) {
        Deque<OriginSide> sides = unused.get(endpoint);
        return sides == null ? null : sides.pollLast();
    }

    private void connect(Service service, Endpoint endpoint, Taker taker) {
        dialer.dial(service, endpoint, new OriginDialer.Caller() {
            @Override
            public void prepare(Channel channel) {
                speak(channel, service, endpoint);
            }

            @Override
            public void connected(Channel channel) {
                hand(channel.pipeline().get(OriginSide.class), taker);
            }

            @Override
            public void unreachable(String why) {
                taker.unreachable(why);
            }
        });
    }

    private void speak(Channel channel, Service service, Endpoint endpoint) {
        ResponseDecoder decoder = new ResponseDecoder(new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_MAX)
                .setMaxHeaderSize(HEADERS_MAX)
                .setMaxChunkSize(PIECE_MAX));
        OriginSide side = new OriginSide(
                channel, endpoint, this, service.config().timeouts().unused(), deadlines, decoder);
        channel.config().setAutoClose(false);
        channel.pipeline().addLast(decoder, new HttpRequestEncoder(), side);
    }

    private void hand(@Nullable OriginSide side, Taker taker) {
        if (side == null || !side.isOpen()) {
            taker.unreachable("the connection closed immediately after connecting");
        } else if (!taker.take(side)) {
            keep(side);
        }
    }

    /** Returns a connection to the pool after its response has completed. */
    void give(OriginSide side) {
        if (side.isPersistent()) {
            keep(side);
        } else {
            side.abandon();
        }
    }

    private void keep(OriginSide side) {
        side.rest();
        unused.computeIfAbsent(side.endpoint(), _ -> new ArrayDeque<>()).add(side);
    }

    /** Requests in flight on the same connection continue, but it gets no new ones. */
    void distrust(OriginSide side) {
        streams.retire(side.endpoint(), side.channel().parent());
    }

    /** Removes an idle connection that has closed. */
    void forget(OriginSide side) {
        Deque<OriginSide> sides = unused.get(side.endpoint());
        if (sides != null && sides.remove(side) && sides.isEmpty()) {
            unused.remove(side.endpoint());
        }
    }
}
