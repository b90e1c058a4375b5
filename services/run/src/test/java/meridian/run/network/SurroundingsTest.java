package meridian.run.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurroundingsTest {
    private static final Surroundings.Node SELF = node("10.0.0.1", "0.0.0.0:2379", "127.0.0.1:8500");
    private static final Surroundings MACHINES =
            Surroundings.of(SELF, List.of(node("10.0.0.2", "0.0.0.0:9092", "127.0.0.1:5432")), 20_000, 29_999);

    private static Surroundings.Node node(String host, String... clients) {
        return new Surroundings.Node(
                host,
                List.of("172.17.0.1"),
                Stream.of(clients).map(Address::parse).toList(),
                "");
    }

    @Test
    void the_loopback_ports_of_another_machine_open_nothing_on_this_one() {
        assertThat(MACHINES.onLoopback()).containsOnlyKeys(Address.parse("127.0.0.1:8500"));
        assertThat(MACHINES.open())
                .map(Address::toString)
                .containsExactlyInAnyOrder("10.0.0.1:2379", "172.17.0.1:2379", "10.0.0.2:9092", "172.17.0.1:9092");
    }

    @Test
    void the_nodes_of_a_local_cluster_share_their_loopback_ports() {
        Surroundings local = Surroundings.of(
                node("127.0.0.1", "127.0.0.1:2379"), List.of(node("127.0.0.1", "127.0.0.1:2389")), 20_000, 29_999);

        assertThat(local.onLoopback())
                .containsOnlyKeys(Address.parse("127.0.0.1:2379"), Address.parse("127.0.0.1:2389"));
    }

    /** Debian gives a machine's own name this address. */
    @Test
    void a_name_on_another_loopback_address_leads_to_the_ports_on_all_addresses() {
        Surroundings debian = Surroundings.of(node("127.0.1.1", "0.0.0.0:2379"), List.of(), 20_000, 29_999);

        assertThat(debian.onLoopback())
                .isEqualTo(Map.of(Address.parse("127.0.1.1:2379"), Address.parse("127.0.0.1:2379")));
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.7:5432, true",
        "10.0.0.2:20001, true",
        "10.0.0.2:2380, false",
        "172.17.0.1:2381, false",
        "127.0.0.1:20001, false",
        "0.0.0.0:20001, false",
        "169.254.169.254:80, false",
        "244.1.2.3:80, false",
        "localhost:20001, false",
        "010.0.0.2:2380, false",
        "[::ffff:10.0.0.2]:2380, false",
        "[::1]:2381, false"
    })
    void an_address_is_permitted_only_if_an_instance_could_reach_it(String address, boolean expected) {
        assertThat(MACHINES.permits(Address.parse(address))).isEqualTo(expected);
    }
}
