package meridian.time;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import meridian.base.Randomness;
import meridian.server.Tasks;
import meridian.time.ptp.PtpPort;
import meridian.time.ptp.PtpTransport;
import meridian.time.ptp.Stamp;
import meridian.time.socket.EventSocket;
import meridian.time.socket.Kernel;
import meridian.time.socket.KernelEventSocket;
import meridian.time.socket.PlainEventSocket;
import meridian.time.socket.StampClock;
import meridian.time.socket.TimeSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a PTP port to the network: one thread for event messages and timers, one for general messages. Both are
 * platform threads, since native calls would pin a virtual thread's carrier.
 */
final class PtpLink implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PtpLink.class);

    /** On average: requests come at random moments. */
    static final Duration MEASURES_EVERY = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int SOCKET_TIMEOUT_MILLIS = 200;

    private final PtpNetwork network;
    private final StampClock clocks;
    private final EventSocket events;
    private final DatagramSocket general;
    private final PtpPort port;
    private volatile boolean isClosed;

    private PtpLink(
            PtpNetwork network,
            TimeConfig.Ptp config,
            TrueTime time,
            StampClock clocks,
            EventSocket events,
            DatagramSocket general,
            Randomness randomness)
            throws IOException {
        this.network = network;
        this.clocks = clocks;
        this.events = events;
        this.general = general;
        this.port = new PtpPort(
                config.settings(),
                network.identity(randomness),
                new PtpTimeSource(time),
                new Sockets(),
                new PtpSource(time, config.accuracy()),
                randomness,
                clocks.ticker().nanos());
    }

    /** @throws UncheckedIOException if the interface does not exist, or its ports are in use */
    static PtpLink open(
            TimeConfig.Ptp config, Optional<Kernel> kernel, TrueTime time, StampClock clocks, Randomness randomness) {
        try {
            return open(PtpNetwork.behind(config.card()), config, kernel, time, clocks, randomness);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "time.ptp-interface: cannot talk PTP on " + config.card() + ": " + e.getMessage(), e);
        }
    }

    static PtpLink open(
            PtpNetwork network,
            TimeConfig.Ptp config,
            Optional<Kernel> kernel,
            TrueTime time,
            StampClock clocks,
            Randomness randomness)
            throws IOException {
        EventSocket events = events(network, kernel, clocks);
        DatagramSocket general = network.join(network.generalPort());
        general.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
        PtpLink link = new PtpLink(network, config, time, clocks, events, general, randomness);
        Tasks.platformService("time-ptp-events", link::receiveEvents).start();
        Tasks.platformService("time-ptp-general", link::receiveGeneral).start();
        return link;
    }

    private static EventSocket events(PtpNetwork network, Optional<Kernel> kernel, StampClock clocks)
            throws IOException {
        return kernel.isPresent()
                ? KernelEventSocket.open(kernel.get(), network, clocks)
                : new PlainEventSocket(network, clocks.ticker());
    }

    /** An exception leaves the socket open, because the thread then runs this again. */
    private void receiveEvents() {
        try {
            while (!isClosed) {
                events.await(POLL_INTERVAL);
                synchronized (port) {
                    for (Optional<EventSocket.Arrival> came = events.receive();
                            came.isPresent();
                            came = events.receive()) {
                        port.onMessage(
                                came.get().packet(),
                                came.get().from(),
                                came.get().stamp());
                    }
                    port.live(clocks.ticker().nanos());
                }
            }
            events.close();
        } catch (IOException e) {
            log.error("Stopped receiving PTP on {}", network.card().getName(), e);
        }
    }

    private void receiveGeneral() {
        DatagramPacket packet = new DatagramPacket(new byte[TimeSocket.PACKET_MAX], TimeSocket.PACKET_MAX);
        while (!isClosed) {
            try {
                general.receive(packet);
                Stamp came = new Stamp(clocks.ticker().nanos(), 0, false);
                synchronized (port) {
                    port.onMessage(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()), packet.getAddress(), came);
                }
            } catch (SocketTimeoutException e) {
                // Receive timeout.
            } catch (IOException e) {
                log.debug("Failed to read a packet on {}", network.card().getName(), e);
            }
        }
        general.close();
    }

    TimeStatus.PtpStatus status() {
        synchronized (port) {
            return new TimeStatus.PtpStatus(
                    network.card().getName(),
                    port.state().name().toLowerCase(Locale.ROOT),
                    port.identity().toString(),
                    port.master().map(master -> master.sender().toString()),
                    port.master().map(master -> master.grandmasterText()),
                    port.master().map(master -> master.steps() + 1).orElse(0));
        }
    }

    /** Its threads exit shortly afterwards. */
    @Override
    public void close() {
        isClosed = true;
    }

    /** The event and general ports. A send failure counts as packet loss. */
    private final class Sockets implements PtpTransport {
        @Override
        public Stamp sendStamped(byte[] packet, InetAddress to) {
            try {
                return events.send(packet, to);
            } catch (IOException e) {
                log.debug("Failed to send a packet on {}", network.card().getName(), e);
                return new Stamp(clocks.ticker().nanos(), 0, false);
            }
        }

        @Override
        public void send(byte[] packet, InetAddress to) {
            try {
                general.send(network.general(packet, to));
            } catch (IOException e) {
                log.debug("Failed to send a packet on {}", network.card().getName(), e);
            }
        }
    }
}
