package meridian.time.socket;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Ticker;
import meridian.time.ntp.NtpRequest;

/** Portable socket with user-space timestamps: slightly before sending, and slightly after receiving. */
final class PlainSocket implements TimeSocket {
    private final DatagramSocket socket;
    private final Ticker ticker;
    private final byte[] received = new byte[PACKET_MAX];
    private long sent;

    PlainSocket(InetSocketAddress server, Ticker ticker) throws IOException {
        this.socket = new DatagramSocket();
        this.ticker = ticker;
        try {
            socket.connect(server);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public void send(byte[] packet) throws IOException {
        sent = ticker.nanos();
        socket.send(new DatagramPacket(packet, packet.length));
    }

    @Override
    public Optional<Arrival> receive(Duration timeout) throws IOException {
        socket.setSoTimeout(Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
        DatagramPacket packet = new DatagramPacket(received, received.length);
        try {
            socket.receive(packet);
        } catch (SocketTimeoutException e) {
            return Optional.empty();
        }
        NtpRequest.Stamps stamps = new NtpRequest.Stamps(sent, ticker.nanos(), 0, false);
        return Optional.of(new Arrival(ByteBuffer.wrap(received, 0, packet.getLength()), stamps));
    }

    @Override
    public void close() {
        socket.close();
    }
}
