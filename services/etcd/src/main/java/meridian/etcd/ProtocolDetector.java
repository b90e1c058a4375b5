package meridian.etcd;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import meridian.access.AuditEntry;
import meridian.base.Machine;
import meridian.etcd.http.HttpConnection;
import meridian.etcd.http.JsonGateway;
import meridian.server.ConnectionLimit;
import meridian.server.Tasks;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects the protocol from a connection's first bytes, after TLS, and installs its handlers. */
final class ProtocolDetector extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolDetector.class);
    private static final int SHOWN_MAX = 16;

    /**
     * Limits the reads per connection, before the event loop serves the others: large requests must not delay small
     * ones.
     */
    private static final int READS_PER_TURN = 2;

    /** This is more requests than one read can contain; reading pauses until they are served. */
    private static final int PIPELINED_MAX = 8_192;

    private final SharedPort port;
    private final GrpcHttp2ConnectionHandler grpc;
    private final JsonGateway gateway;
    private final ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    private Optional<Future<?>> deadline = Optional.empty();
    private ConnectionLimit.@Nullable Connection connection;

    ProtocolDetector(SharedPort port, GrpcHttp2ConnectionHandler grpc) {
        this.port = port;
        this.grpc = grpc;
        this.gateway = port.gateway();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        port.sockets().keep(context.channel());
        connection = port.connections().admit(context.channel());
        if (connection == null) {
            context.close();
            return;
        }
        if (context.channel().config().getRecvByteBufAllocator() instanceof MaxMessagesRecvByteBufAllocator reads) {
            reads.maxMessagesPerRead(READS_PER_TURN);
        }
        port.tls()
                .ifPresent(files -> context.pipeline()
                        .addBefore(
                                context.name(),
                                null,
                                TlsFiles.accept(files.current(), context.alloc(), port.requiresLogin())));
        deadline = Optional.of(context.executor()
                .schedule(() -> context.close(), gateway.limits().idleMax().toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
        int compared = Math.min(bytes.readableBytes(), preface.readableBytes());
        boolean likeGrpc = ByteBufUtil.equals(bytes, bytes.readerIndex(), preface, preface.readerIndex(), compared);
        if (likeGrpc && compared == preface.readableBytes()) {
            serveGrpc(context);
        } else if (!likeGrpc && isLetter(bytes.getByte(bytes.readerIndex()))) {
            serveHttp(context);
        } else if (!likeGrpc) {
            refuse(context, bytes);
        }
    }

    /** All HTTP methods start with a letter. */
    private static boolean isLetter(byte first) {
        return first >= 'A' && first <= 'Z';
    }

    private void serveGrpc(ChannelHandlerContext context) {
        ChannelPipeline pipeline = context.pipeline();
        Attributes.Builder known = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, context.channel().localAddress())
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, context.channel().remoteAddress())
                .set(RequestIntake.LOOP, context.channel().eventLoop())
                .set(RequestIntake.CONNECTION, admitted());
        SslHandler secure = pipeline.get(SslHandler.class);
        if (secure != null) {
            known.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, secure.engine().getSession());
        }
        pipeline.addAfter(context.name(), null, grpc);
        pipeline.addAfter(context.name(), null, new FrameQuota(Machine.ticker()));
        grpc.connection().addListener(new RespondedStreams(grpc, pipeline.context(grpc)));
        grpc.handleProtocolNegotiationCompleted(known.build(), null);
        pipeline.remove(this);
    }

    private void serveHttp(ChannelHandlerContext context) {
        ChannelPipeline pipeline = context.pipeline();
        // gRPC's handler for connections that are still negotiating, which would buffer writes.
        pipeline.removeLast();
        pipeline.addLast(
                new HttpServerCodec(new HttpDecoderConfig(), PIPELINED_MAX),
                new IdleStateHandler(0, 0, gateway.limits().idleMax().toNanos(), TimeUnit.NANOSECONDS),
                new HttpConnection(gateway, admitted()));
        pipeline.remove(this);
    }

    private ConnectionLimit.Connection admitted() {
        return Objects.requireNonNull(connection, "a connection that was not admitted sends nothing");
    }

    private void refuse(ChannelHandlerContext context, ByteBuf bytes) {
        int shown = Math.min(SHOWN_MAX, bytes.readableBytes());
        LOG.info(
                "{} speaks neither gRPC nor HTTP/1.1 on the port for clients, it began with 0x{}; closed",
                context.channel().remoteAddress(),
                ByteBufUtil.hexDump(bytes, bytes.readerIndex(), shown));
        bytes.skipBytes(bytes.readableBytes());
        context.close();
    }

    /**
     * Audits failed TLS handshakes. A client without an acceptable certificate is refused there, which would otherwise
     * go unrecorded.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake
                && handshake.cause() instanceof SSLException refusal) {
            gateway.audit()
                    .record(new AuditEntry(
                            "",
                            Peer.host(context.channel().remoteAddress()),
                            "TLS handshake",
                            "",
                            AuditEntry.Outcome.REFUSED,
                            String.valueOf(refusal.getMessage())));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        deadline.ifPresent(timer -> timer.cancel(false));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Tasks.report(cause);
        LOG.debug("{} got no further than its first bytes", context.channel().remoteAddress(), cause);
        context.close();
    }
}
