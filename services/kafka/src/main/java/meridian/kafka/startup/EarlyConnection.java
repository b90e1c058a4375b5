package meridian.kafka.startup;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import meridian.component.FirstUse;
import meridian.kafka.security.AllowedClients;
import meridian.server.Listener;
import meridian.server.PortConfig;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection that arrived before the broker was ready. Its first requests may be answered without the broker. */
public final class EarlyConnection extends FirstUse.Waiting {
    /** The default request timeout of Kafka's clients. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(EarlyConnection.class);
    private static final int REQUEST_BYTES_MAX = 1 << 10;

    private final Port port;

    /** @param used is zero once the broker has been asked to start */
    public record Port(
            PortConfig config,
            boolean needsLogin,
            EarlyResponses responses,
            CountDownLatch used,
            Supplier<AllowedClients> clients) {}

    public EarlyConnection(FirstUse ports, Listener.Client client, Port port) {
        super(ports, client);
        this.port = port;
    }

    @Override
    protected boolean admits(InetAddress remote, byte firstByte) {
        // A request starts with its length, and a client's first one is small.
        if (firstByte != (port.config.tls().isPresent() ? FirstUse.TLS_HANDSHAKE : 0)
                || !(isLocal() || port.clients.get().contains(remote))) {
            return false;
        }
        boolean allowed = port.used.getCount() == 0 || port.config.isOpen() || isLocal();
        if (!allowed) {
            LOG.info(
                    "Remote client {} cannot trigger the first start of Kafka: set kafka.startup to always, or connect from this machine",
                    remote);
        }
        return allowed;
    }

    @Override
    protected void onData() {
        long length = received.readableBytes() < Integer.BYTES ? 0 : received.getUnsignedInt(0);
        boolean readable = port.config.tls().isEmpty() && length <= REQUEST_BYTES_MAX;
        boolean busy = !readable || received.readableBytes() >= Integer.BYTES + length;
        channel.config().setAutoRead(!busy);
        if (!busy) {
            return;
        }
        if (!readable || isHandedOver()) {
            awaitProcess();
            return;
        }
        byte[] request = ByteBufUtil.getBytes(received, Integer.BYTES, (int) length);
        Tasks.supply(() -> port.responses.to(request, port.needsLogin))
                .exceptionally(_ -> Optional.empty())
                .thenAcceptAsync(
                        response -> response.ifPresentOrElse(each -> respond(request.length, each), this::awaitProcess),
                        channel.eventLoop());
    }

    private void respond(int requestBytes, ByteBuffer response) {
        received.skipBytes(Integer.BYTES + requestBytes).discardReadBytes();
        channel.writeAndFlush(Unpooled.buffer().writeInt(response.remaining()).writeBytes(response))
                .addListener(written -> {
                    if (written.isSuccess()) {
                        onData();
                    }
                });
    }
}
