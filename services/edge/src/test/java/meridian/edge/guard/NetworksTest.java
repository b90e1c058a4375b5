package meridian.edge.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import meridian.base.Network;
import meridian.testkit.Gen;
import meridian.testkit.Property;
import org.junit.jupiter.api.Test;

class NetworksTest {
    /** Few different bytes, so that addresses often lie in networks and at their edges. */
    private static final Gen<InetAddress> ADDRESSES = (randomness, _) -> {
        byte[] address = new byte[randomness.chance(0.5) ? 4 : 16];
        for (int i = 0; i < address.length; i++) {
            address[i] = randomness.pick(List.of((byte) 0, (byte) 0x7f, (byte) 0x80, (byte) 0xff));
        }
        return address(address);
    };

    private static final Gen<Network> NETWORKS = (randomness, size) -> {
        InetAddress first = ADDRESSES.create(randomness, size);
        return new Network(first, randomness.nextInt(first.getAddress().length * Byte.SIZE + 1));
    };

    private record Case(List<Network> networks, InetAddress address) {}

    @Test
    void an_address_is_found_if_one_of_the_networks_contains_it() {
        Property.forAll(
                3_000,
                NETWORKS.list().with(ADDRESSES, Case::new),
                it -> assertThat(new Networks(it.networks).contain(it.address))
                        .isEqualTo(it.networks.stream().anyMatch(network -> network.contains(it.address))));
    }

    @Test
    void the_whole_ipv6_range_contains_no_ipv4_address() {
        Networks networks = new Networks(List.of(Network.parse("::/0")));
        assertThat(networks.contain(Network.parse("::1").first())).isTrue();
        assertThat(networks.contain(Network.parse("10.0.0.1").first())).isFalse();
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }
}
