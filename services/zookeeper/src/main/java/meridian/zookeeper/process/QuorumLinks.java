package meridian.zookeeper.process;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import meridian.base.Machine;
import meridian.server.JdkTls;
import meridian.server.ReloadedFiles;
import meridian.server.TlsPaths;
import meridian.zookeeper.ServerApi;
import org.apache.zookeeper.server.quorum.ExternalQuorumPeer;
import org.jspecify.annotations.Nullable;

/**
 * Connections between servers. They have TLS if the nodes do. In any case both ends prove that they know the ensemble's secret, and name
 * their nodes, for {@code region cut} and simulated round trips.
 */
final class QuorumLinks implements ExternalQuorumPeer.Connections {
    private final String node;
    private final Signer signer;
    private final Optional<ReloadedFiles<SSLContext>> tls;
    private final Map<Socket, String> peers = new ConcurrentHashMap<>();
    private final ScheduledExecutorService delayed = Executors.newSingleThreadScheduledExecutor();
    private volatile ServerApi.Links shapes = new ServerApi.Links(Set.of(), Map.of());

    QuorumLinks(ServerApi.Launch launch) {
        this.node = launch.node();
        this.signer = new Signer(launch.secret());
        this.tls =
                TlsPaths.files(launch.nodeTls()).map(files -> files.open("peer.tls", Machine.disk(), JdkTls::context));
    }

    @Override
    public SSLContext sslContext() {
        return tls.orElseThrow().current();
    }

    @Override
    public void authenticate(Socket accepted, DataInputStream in) throws IOException {
        handshake(accepted, in, true);
    }

    @Override
    public void authenticate(Socket connected, String host) throws IOException {
        handshake(connected, new DataInputStream(connected.getInputStream()), false);
    }

    private void handshake(Socket socket, DataInputStream in, boolean accepted) throws IOException {
        String own = Signer.nonce() + " " + node;
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeUTF(own);
        String other = in.readUTF();
        out.write(signer.sign(accepted + "\n" + own + "\n" + other));
        if (!MessageDigest.isEqual(in.readNBytes(Signer.BYTES), signer.sign(!accepted + "\n" + other + "\n" + own))) {
            socket.close();
            throw new IOException("The peer is no server of this ensemble");
        }
        peers.keySet().removeIf(Socket::isClosed);
        peers.put(socket, other.substring(other.indexOf(' ') + 1));
        if (shapes.cut().contains(peers.get(socket))) {
            socket.close();
            throw new IOException("The link is cut");
        }
    }

    /** A connection whose delay shrinks is closed too, so that its packets keep their order. */
    void set(ServerApi.Links next) {
        peers.forEach((socket, peer) -> {
            if (next.roundTripNanos().getOrDefault(peer, 0L) < delay(socket)) {
                close(socket);
            }
        });
        shapes = next;
        peers.entrySet().stream()
                .filter(each -> next.cut().contains(each.getValue()))
                .map(Map.Entry::getKey)
                .forEach(QuorumLinks::close);
    }

    private long delay(Socket socket) {
        return shapes.roundTripNanos().getOrDefault(peers.getOrDefault(socket, ""), 0L);
    }

    @Override
    public void send(@Nullable Socket leader, ExternalQuorumPeer.Write write) throws IOException {
        if (leader == null || delay(leader) == 0) {
            write.run();
            return;
        }
        delayed.schedule(
                () -> {
                    try {
                        write.run();
                    } catch (IOException _) {
                        close(leader);
                    }
                },
                delay(leader),
                TimeUnit.NANOSECONDS);
    }

    @Override
    public void shutdown() {}

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // It is broken already.
        }
    }
}
