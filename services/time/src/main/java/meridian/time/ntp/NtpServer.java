package meridian.time.ntp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import meridian.base.Address;
import meridian.server.Tasks;
import meridian.time.TimeStatus;
import meridian.time.socket.ResponseSocket;
import meridian.time.socket.TimeSockets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Single-threaded NTP server. */
public final class NtpServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NtpServer.class);

    private static final Duration CLOSING_MAX = Duration.ofSeconds(1);

    private final Address listen;
    private final ResponseSocket socket;
    private final NtpResponder answerer;
    private final Thread thread;
    private final LongAdder responded = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder dropped = new LongAdder();

    private NtpServer(Address listen, ResponseSocket socket, NtpResponder answerer) {
        this.listen = listen;
        this.socket = socket;
        this.answerer = answerer;
        this.thread = Tasks.platformService("time-server", this::serve);
    }

    public static NtpServer open(Address listen, TimeSockets sockets, NtpResponder answerer) throws IOException {
        NtpServer server = new NtpServer(
                listen, sockets.responding(new InetSocketAddress(listen.host(), listen.port())), answerer);
        server.thread.start();
        return server;
    }

    private void serve() {
        // Longer packets are truncated. The buffer exceeds the largest MAC, so that nothing longer is mistaken for one.
        ByteBuffer packet = ByteBuffer.allocateDirect(NtpPacket.BYTES + PacketMac.BYTES_MAX + 1);
        try {
            while (true) {
                InetAddress from = socket.receive(packet.clear());
                if (from != null) {
                    respond(packet.flip(), from);
                }
            }
        } catch (ClosedChannelException e) {
            log.debug("Stopped receiving NTP requests");
        } catch (IOException e) {
            log.error("The NTP server stopped: failed to read from {}", listen, e);
        }
    }

    private void respond(ByteBuffer packet, InetAddress from) throws ClosedChannelException {
        NtpResponder.Outcome outcome = answerer.respond(packet, from, socket::came);
        ClientRateLimit.Grant grant = outcome.grant();
        if (grant == ClientRateLimit.Grant.SILENCE) {
            dropped.increment();
            return;
        }
        try {
            send(packet, outcome);
            (grant == ClientRateLimit.Grant.ANSWER ? responded : refused).increment();
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            dropped.increment();
            log.debug("Failed to send a response to {}", from, e);
        }
    }

    private void send(ByteBuffer packet, NtpResponder.Outcome outcome) throws IOException {
        if (outcome.wantsSequel()) {
            socket.sendStamped(packet).ifPresent(left -> answerer.left(outcome.mark(), left));
        } else {
            socket.send(packet);
        }
    }

    public TimeStatus.ServerCounts counts() {
        return new TimeStatus.ServerCounts(listen, responded.sum(), refused.sum(), dropped.sum());
    }

    @Override
    public void close() {
        try {
            socket.close();
            thread.join(CLOSING_MAX);
        } catch (IOException e) {
            log.debug("The socket of {} did not close cleanly", listen, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
