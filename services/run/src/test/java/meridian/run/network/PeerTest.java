package meridian.run.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import meridian.server.PrivateNetwork;
import org.junit.jupiter.api.Test;

class PeerTest {
    /** During an upgrade, nodes of two versions derive the same addresses. */
    @Test
    void the_addresses_never_change() {
        assertThat(Peer.hostOf("shop.web-0123abcd")).isEqualTo("246.25.80.225");
        assertThat(Peer.hostOfService("web")).isEqualTo("241.100.117.215");
    }

    @Test
    void the_private_network_covers_the_addresses_of_instances_and_no_others() {
        assertThat(IntStream.range(0, 1000).mapToObj(i -> Peer.hostOf("shop.web-" + i)))
                .doesNotHaveDuplicates()
                .allMatch(PrivateNetwork::covers);
        assertThat(new String[] {"243.255.255.255", "248.0.0.0", "24.4.0.1", "244.example.org"})
                .noneMatch(PrivateNetwork::covers);
    }
}
