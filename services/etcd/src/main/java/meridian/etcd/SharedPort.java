package meridian.etcd;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.base.Limit;
import meridian.etcd.http.JsonGateway;
import meridian.server.ConnectionLimit;
import meridian.server.ReloadedFiles;
import meridian.server.Sockets;

/**
 * Initializes each connection of the client port: TLS if configured, then gRPC or HTTP/1.1, whichever the client
 * speaks.
 */
record SharedPort(
        Sockets sockets,
        Optional<ReloadedFiles<SslContext>> tls,
        BooleanSupplier requiresLogin,
        JsonGateway gateway,
        ConnectionLimit connections)
        implements InternalProtocolNegotiator.ProtocolNegotiator {

    SharedPort(
            Sockets sockets,
            Optional<ReloadedFiles<SslContext>> tls,
            BooleanSupplier requiresLogin,
            JsonGateway gateway,
            EtcdLimits limits) {
        this(
                sockets,
                tls,
                requiresLogin,
                gateway,
                new ConnectionLimit(new Limit("client.connections-max", limits.connections())));
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of(tls.isPresent() ? "https" : "http");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ProtocolDetector(this, grpc);
    }

    @Override
    public void close() {
        // It holds nothing.
    }
}
