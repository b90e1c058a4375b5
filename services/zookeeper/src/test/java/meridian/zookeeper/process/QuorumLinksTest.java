package meridian.zookeeper.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import meridian.server.Tasks;
import meridian.zookeeper.Membership;
import meridian.zookeeper.ServerApi;
import org.apache.zookeeper.server.quorum.ExternalQuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumCnxManager;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.flexible.QuorumMaj;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumLinksTest {
    private static QuorumLinks links(String secret) {
        Membership none = new Membership(0, Map.of(), Set.of());
        return new QuorumLinks(new ServerApi.Launch("n1", 1, secret, "", "", none, "", 1, null, null));
    }

    @ParameterizedTest
    @CsvSource({"secret,true", "guessed,false"})
    @Timeout(60)
    void only_a_server_with_the_secret_joins_elections(String secret, boolean joins) throws IOException {
        QuorumPeer peer = new ExternalQuorumPeer(links("secret"), "zoo.cfg");
        peer.setMyid(1);
        peer.setQuorumVerifier(new QuorumMaj(new HashMap<Long, QuorumPeer.QuorumServer>()), false);
        peer.initialize();
        QuorumCnxManager elections = peer.createCnxnManager();
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket other = new Socket(port.getInetAddress(), port.getLocalPort())) {
            new DataOutputStream(other.getOutputStream()).writeLong(2);
            Tasks.supply(() -> {
                links(secret).authenticate(other, "");
                return true;
            });

            elections.receiveConnection(port.accept());

            assertThat(elections.connectedToPeer(2)).isEqualTo(joins);
        } finally {
            elections.halt();
        }
    }
}
