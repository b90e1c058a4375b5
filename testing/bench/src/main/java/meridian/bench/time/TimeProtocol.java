package meridian.bench.time;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.FirstWrite;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;

/** NTP. There are no writes, so a server is up when it serves the time. */
record TimeProtocol(Ticker ticker) implements Protocol {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(200);

    @Override
    public void awaitFirstWrite(RunningSystem running) {
        Address requested = running.endpoints().getFirst();
        FirstWrite.await(running, requested, () -> attempt(requested), ticker);
    }

    private static Optional<String> attempt(Address server) {
        ByteBuffer packet = ByteBuffer.allocate(TimeRequest.BYTES);
        TimeRequest.write(packet, 1);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(server.host(), server.port()));
            socket.setSoTimeout((int) RESPONSE_TIMEOUT.toMillis());
            socket.send(new DatagramPacket(packet.array(), TimeRequest.BYTES));
            DatagramPacket response = new DatagramPacket(packet.array(), TimeRequest.BYTES);
            socket.receive(response);
            return TimeRequest.problem(packet.limit(response.getLength()));
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Address leader(List<Address> endpoints) {
        return endpoints.getFirst();
    }
}
