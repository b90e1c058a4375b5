package meridian.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import meridian.base.Address;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;

class PortReservationsTest {
    private static final String HOST = "127.0.0.1";

    @Test
    void a_reserved_port_is_given_to_nobody_else_but_the_node_can_bind_it_for_udp() throws IOException {
        try (PortReservations first = new PortReservations(Machine.randomness());
                PortReservations second = new PortReservations(Machine.randomness())) {
            int port = first.preferring(new Address(HOST, 0), 1);

            assertThat(second.preferring(new Address(HOST, port), 1)).isNotEqualTo(port);
            try (DatagramSocket node = new DatagramSocket(port, InetAddress.ofLiteral(HOST))) {
                assertThat(node.isBound()).isTrue();
            }
        }
    }
}
