package meridian.edge.service;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.base.Address;

/** A real server on a free port of this machine. */
final class Origin implements AutoCloseable {
    private static final int PREFIX = 5;
    private static final int REQUEST_MAX = 65_536;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel channel;

    private Origin(Consumer<Channel> prepare) {
        channel = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(initializer(prepare))
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
    }

    private static ChannelInitializer<Channel> initializer(Consumer<Channel> prepare) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                prepare.accept(channel);
            }
        };
    }

    /** Its response to a request. */
    record Said(HttpResponseStatus status, String text) {
        FullHttpResponse response() {
            ByteBuf content = Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
            FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, content);
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, content.readableBytes());
            return response;
        }
    }

    static Origin http1(Function<FullHttpRequest, Said> responses) {
        return new Origin(channel -> channel.pipeline()
                .addLast(new HttpServerCodec())
                .addLast(new HttpObjectAggregator(REQUEST_MAX))
                .addLast(responding(responses.andThen(Said::response))));
    }

    static Origin http2(Function<FullHttpRequest, Said> responses) {
        return new Origin(channel -> speakHttp2(channel, responses.andThen(Said::response)));
    }

    /** Has a certificate for {@code origin.test} that it leaves in the folder. */
    static Origin secure(Path folder, Function<FullHttpRequest, Said> responses) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=origin.test")
                .addSanDnsName("origin.test")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Files.writeString(folder.resolve("certificate.pem"), bundle.getCertificatePEM());
        SslContext tls =
                SslContextBuilder.forServer(bundle.toKeyManagerFactory()).build();
        return new Origin(channel -> channel.pipeline()
                .addLast(tls.newHandler(channel.alloc()))
                .addLast(new HttpServerCodec())
                .addLast(new HttpObjectAggregator(REQUEST_MAX))
                .addLast(responding(responses.andThen(Said::response))));
    }

    /** Knows the service that is given, which serves, and one called {@code closed}, which does not. */
    static Origin grpcHealth(String serving) {
        return new Origin(channel -> speakHttp2(channel, request -> {
            ByteBuf content = request.content().skipBytes(PREFIX);
            String name = content.isReadable() ? content.skipBytes(2).toString(StandardCharsets.UTF_8) : "";
            boolean isKnown = name.equals(serving) || name.equals("closed");
            byte[] message = {0, 0, 0, 0, 2, 8, (byte) (name.equals(serving) ? 1 : 2)};
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.OK,
                    isKnown ? Unpooled.wrappedBuffer(message) : Unpooled.EMPTY_BUFFER);
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/grpc");
            response.trailingHeaders().set("grpc-status", isKnown ? "0" : "5");
            return response;
        }));
    }

    private static void speakHttp2(Channel channel, Function<FullHttpRequest, FullHttpResponse> responses) {
        channel.pipeline()
                .addLast(Http2FrameCodecBuilder.forServer().build())
                .addLast(new Http2MultiplexHandler(initializer(stream -> stream.pipeline()
                        .addLast(new Http2StreamFrameToHttpObjectCodec(true))
                        .addLast(new HttpObjectAggregator(REQUEST_MAX))
                        .addLast(responding(responses)))));
    }

    private static SimpleChannelInboundHandler<FullHttpRequest> responding(
            Function<FullHttpRequest, FullHttpResponse> responses) {
        return new SimpleChannelInboundHandler<>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
                context.writeAndFlush(responses.apply(request));
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close();
            }
        };
    }

    Address address() {
        return new Address("127.0.0.1", ((InetSocketAddress) channel.localAddress()).getPort());
    }

    @Override
    public void close() {
        channel.close().syncUninterruptibly();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
