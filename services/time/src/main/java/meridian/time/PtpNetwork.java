package meridian.time;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import meridian.base.Randomness;
import meridian.time.ptp.PortIdentity;
import meridian.time.ptp.PtpTransport;

/** PTP's network: a link-local multicast group on one interface, and its two ports. */
public record PtpNetwork(NetworkInterface card, int eventPort, int generalPort) {
    static final int EVENT_PORT = 319;
    static final int GENERAL_PORT = 320;
    public static final int HOPS = 1;

    private static final byte[] ANYWHERE = new byte[4];

    /** @throws IOException if the interface does not exist */
    static PtpNetwork behind(String card) throws IOException {
        NetworkInterface found = NetworkInterface.getByName(card);
        if (found == null) {
            throw new IOException("this machine has no network interface '" + card + "', but "
                    + String.join(
                            ", ",
                            NetworkInterface.networkInterfaces()
                                    .map(NetworkInterface::getName)
                                    .sorted()
                                    .toList()));
        }
        return new PtpNetwork(found, EVENT_PORT, GENERAL_PORT);
    }

    /** An interface without a MAC address gets a random identity. */
    PortIdentity identity(Randomness randomness) throws SocketException {
        byte[] mac = card.getHardwareAddress();
        return mac == null ? new PortIdentity(randomness.nextLong(), 1) : PortIdentity.ofCard(mac);
    }

    public InetSocketAddress events() {
        return new InetSocketAddress(PtpTransport.ALL, eventPort);
    }

    /** A socket that receives the multicast on a port. */
    public DatagramSocket join(int port) throws IOException {
        DatagramSocket socket = new DatagramSocket(null);
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByAddress(ANYWHERE), port));
            socket.setOption(StandardSocketOptions.IP_MULTICAST_IF, card);
            socket.setOption(StandardSocketOptions.IP_MULTICAST_TTL, HOPS);
            socket.setOption(StandardSocketOptions.IP_MULTICAST_LOOP, false);
            socket.joinGroup(new InetSocketAddress(PtpTransport.ALL, port), card);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    DatagramPacket general(byte[] packet, InetAddress to) {
        return new DatagramPacket(packet, packet.length, to, generalPort);
    }
}
