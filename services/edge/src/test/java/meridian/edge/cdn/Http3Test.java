package meridian.edge.cdn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.edge.GatewayConfig;
import meridian.server.CertifiedKey;
import meridian.server.config.ConfigFile;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class Http3Test extends WithCachingGateway {
    private static final byte[] LARGE = content(3 << 20, 1);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<QuicChannel> connections = new ArrayList<>();
    private int port;

    @BeforeEach
    void startGateway() throws Exception {
        Programs.writeCertificate(folder);
        port = FreePorts.take(1);
        startWith(ConfigFile.read("""
                listeners:
                  web: {address: "127.0.0.1:0"}
                  secure: {address: "127.0.0.1:%d", http3: true, tls: {certificates: [{certificate: web.crt, key: web.key}]}}
                services: {origin: {endpoints: ["%s"]}}
                routes: [{service: origin, cache: true}]
                """.formatted(port, origin.address()), folder, GatewayConfig::read));
        origin.script((request, out) -> out.send(200, request.body().length == 0 ? LARGE : request.body(), FRESH));
    }

    @AfterEach
    void disconnect() {
        connections.forEach(connection -> connection.close().awaitUninterruptibly());
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private QuicChannel connect() throws Exception {
        QuicSslContext tls = QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocols(Http3.supportedApplicationProtocols())
                .build();
        Channel socket = new Bootstrap()
                .group(loops)
                .channel(NioDatagramChannel.class)
                .handler(Http3.newQuicClientCodecBuilder()
                        .sslContext(tls)
                        .initialMaxData(1 << 20)
                        .initialMaxStreamDataBidirectionalLocal(1 << 14)
                        .build())
                .bind("127.0.0.1", 0)
                .sync()
                .channel();
        QuicChannel connection = QuicChannel.newBootstrap(socket)
                .handler(new Http3ClientConnectionHandler())
                .remoteAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .connect()
                .get();
        connections.add(connection);
        return connection;
    }

    private static CompletableFuture<Message> send(
            QuicChannel connection, String method, byte[] body, String... headers) throws Exception {
        CompletableFuture<Message> response = new CompletableFuture<>();
        QuicStreamChannel stream = Http3.newRequestStream(connection, new Http3RequestStreamInboundHandler() {
                    private final Map<String, String> fields = new TreeMap<>();
                    private final ByteArrayOutputStream content = new ByteArrayOutputStream();

                    @Override
                    protected void channelRead(ChannelHandlerContext context, Http3HeadersFrame frame) {
                        frame.headers()
                                .forEach(field -> fields.put(
                                        field.getKey().toString(),
                                        field.getValue().toString()));
                    }

                    @Override
                    protected void channelRead(ChannelHandlerContext context, Http3DataFrame frame) {
                        content.writeBytes(ByteBufUtil.getBytes(frame.content()));
                        frame.release();
                    }

                    @Override
                    protected void channelInputClosed(ChannelHandlerContext context) {
                        response.complete(
                                new Message("HTTP/3 " + fields.get(":status"), fields, content.toByteArray()));
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        response.completeExceptionally(cause);
                    }
                })
                .get();
        Http3HeadersFrame head = new DefaultHttp3HeadersFrame();
        head.headers().method(method).path("/").authority("site").scheme("https");
        for (int i = 0; i < headers.length; i += 2) {
            head.headers().add(headers[i], headers[i + 1]);
        }
        ChannelFuture written = stream.writeAndFlush(head);
        (body.length == 0 ? written : stream.writeAndFlush(new DefaultHttp3DataFrame(Unpooled.wrappedBuffer(body))))
                .addListener(QuicStreamChannel.SHUTDOWN_OUTPUT);
        return response;
    }

    @Test
    void requests_are_proxied_and_cached_with_flow_control() throws Exception {
        QuicChannel connection = connect();
        assertThat(send(connection, "POST", LARGE).get().body()).isEqualTo(LARGE);
        assertThat(origin.last().header("x-forwarded-proto")).isEqualTo("https");
        assertThat(send(connection, "GET", new byte[0]).get().body()).isEqualTo(LARGE);
        // Written at once, and more than the client's window.
        assertThat(send(connection, "GET", new byte[0], "range", "bytes=0-59999")
                        .get()
                        .body())
                .hasSize(60_000);
        // More than the limit of concurrent streams, so finished ones must have been released.
        for (int i = 0; i < 150; i++) {
            assertThat(send(connection, "GET", new byte[0], "range", "bytes=0-9")
                            .get()
                            .isHit())
                    .isTrue();
        }
        awaitRequestsInFlight(0);
    }

    @Test
    void a_truncated_response_resets_the_stream() throws Exception {
        origin.script((_, out) -> {
            out.head(200, "Transfer-Encoding: chunked");
            out.chunk("part");
            out.stream().close();
        });
        assertThatThrownBy(send(connect(), "GET", new byte[0])::get).isInstanceOf(ExecutionException.class);
    }

    @Test
    void a_header_that_would_split_the_request_is_refused() throws Exception {
        assertThatThrownBy(send(connect(), "GET", new byte[0], "x", "a\r\nHost: evil")::get)
                .isInstanceOf(ExecutionException.class);
        assertThat(origin.count()).isZero();
    }

    @Test
    void only_its_own_listener_announces_it() throws Exception {
        assertThat(send(connect(), "HEAD", new byte[0]).get().header("alt-svc")).isEqualTo("h3=\":443\"; ma=86400");
        assertThat(client.get("/").has("alt-svc")).isFalse();
    }

    /** With more responses than the congestion window holds, the end of a stream is sent after its data has been acknowledged. */
    @Test
    @Tag("conformance")
    void ngtcp2_finishes_all_concurrent_streams() throws Exception {
        origin.script((_, out) -> out.send(200, content(5000, 1), FRESH));
        Process download = Programs.command(
                        "gtlsclient",
                        "--no-quic-dump",
                        "--no-http-dump",
                        "--exit-on-all-streams-close",
                        "--timeout=5s",
                        "--nstreams=100",
                        "127.0.0.1",
                        String.valueOf(port),
                        "https://localhost/small")
                .start();

        assertThat(download.inputReader(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.matches("HTTP stream \\d+ closed with error code 256"))
                        .count())
                .isEqualTo(100);
    }

    @Test
    @Tag("conformance")
    void chromium_finishes_all_concurrent_fetches() throws Exception {
        byte[] page = Bytes.utf8("""
  <script>
  let finished = 0;
  for (let i = 0; i < 40; i++) fetch("/small?" + i).then(r => r.text()).then(() => document.title = ++finished);
  </script>""").array();
        origin.script((request, out) ->
                out.send(200, request.line().contains("small") ? content(5000, 1) : page, "Content-Type: text/html"));
        byte[] key = CertifiedKey.certificates(Bytes.wrap(Machine.disk().read(folder.resolve("web.crt"))))
                .getFirst()
                .getPublicKey()
                .getEncoded();
        Process browser = Programs.command(
                        "chromium",
                        "--headless",
                        "--no-sandbox",
                        "--user-data-dir=" + folder.resolve("chromium"),
                        "--origin-to-force-quic-on=127.0.0.1:" + port,
                        "--ignore-certificate-errors-spki-list="
                                + Base64.getEncoder()
                                        .encodeToString(Hashes.sha256().digest(key)),
                        "--virtual-time-budget=5000",
                        "--timeout=20000",
                        "--dump-dom",
                        "https://127.0.0.1:" + port)
                .start();

        assertThat(browser.getInputStream()).asString(StandardCharsets.UTF_8).contains("<title>40</title>");
    }

    @Test
    @Tag("conformance")
    void ngtcp2_downloads_a_response() throws Exception {
        Process download = Programs.command(
                        "gtlsclient",
                        "--quiet",
                        "--exit-on-all-streams-close",
                        "--download",
                        folder.toString(),
                        "127.0.0.1",
                        String.valueOf(port),
                        "https://localhost/large")
                .start();
        assertThat(download.getInputStream()).asString(StandardCharsets.UTF_8).doesNotContain("ERR");
        assertThat(folder.resolve("large")).hasBinaryContent(LARGE);
    }
}
