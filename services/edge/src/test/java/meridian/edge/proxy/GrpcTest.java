package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamFrame;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.BiConsumer;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What gRPC needs of HTTP/2 beyond what browsers do. */
@Tag("node")
class GrpcTest {
    private static final byte[] CALL = Streams.headers(
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/greet.Greeter/Hello",
            ":authority",
            "a",
            "content-type",
            "application/grpc",
            "te",
            "trailers");

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        loops.shutdownGracefully();
    }

    /** @param origin gets each call's frames, and its stream */
    private Gateway gatewayTo(BiConsumer<Http2StreamFrame, Channel> origin) {
        Channel server = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connection
                                .pipeline()
                                .addLast(
                                        Http2FrameCodecBuilder.forServer().build(),
                                        new Http2MultiplexHandler(new ChannelInitializer<>() {
                                            @Override
                                            protected void initChannel(Channel stream) {
                                                stream.pipeline().addLast(new Calls(origin));
                                            }
                                        }));
                    }
                })
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .syncUninterruptibly()
                .channel();
        return Gateways.of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["127.0.0.1:%d"], protocol: http2}}
                routes: [{service: api}]
                http: {body-timeout: 500ms}
                """.formatted(((InetSocketAddress) server.localAddress()).getPort()));
    }

    private static final class Calls extends SimpleChannelInboundHandler<Http2StreamFrame> {
        private final BiConsumer<Http2StreamFrame, Channel> origin;

        private Calls(BiConsumer<Http2StreamFrame, Channel> origin) {
            this.origin = origin;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
            origin.accept(frame, context.channel());
        }
    }

    private static void respond(Channel call, boolean isOver, String name, String value) {
        call.writeAndFlush(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers().set(name, value), isOver));
    }

    /** Clients look for the status of a call only where its stream ends. */
    @Test
    void an_immediate_failure_is_a_trailers_only_response() throws Exception {
        try (Gateway gateway = gatewayTo((frame, call) -> {
                    if (frame instanceof Http2HeadersFrame) {
                        respond(call, true, ":status", "200");
                    }
                });
                Streams client = Streams.with(gateway.address("web").getPort())) {
            client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS | Streams.END_STREAM, 1, CALL);
            assertThat(client.hearEnd(1)).isEqualTo(Http2FrameTypes.HEADERS);
        }
    }

    /** A watch sends one request, and gets responses only on changes. */
    @Test
    void a_client_may_idle_as_long_as_its_origin_once_the_response_has_started() throws Exception {
        try (Gateway gateway = gatewayTo((frame, call) -> {
                    if (frame instanceof Http2HeadersFrame) {
                        respond(call, false, ":status", "200");
                    } else if (frame instanceof Http2DataFrame data && data.isEndStream()) {
                        respond(call, true, "grpc-status", "0");
                    }
                });
                Streams client = Streams.with(gateway.address("web").getPort())) {
            client.send(Http2FrameTypes.HEADERS, Streams.END_HEADERS, 1, CALL);
            assertThat(client.receive(1)).isEqualTo("200");
            client.send(Http2FrameTypes.DATA, 0, 1, new byte[5]);
            Pause.of(Duration.ofSeconds(1));
            client.send(Http2FrameTypes.DATA, Streams.END_STREAM, 1, new byte[5]);
            assertThat(client.hearEnd(1)).isEqualTo(Http2FrameTypes.HEADERS);
        }
    }
}
