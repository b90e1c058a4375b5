package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(30)
class DrainTest {
    /** Stopping a gateway waits until nothing is in flight. */
    @Test
    void a_relayed_connection_is_in_flight_until_it_closes() throws Exception {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    gateway.send("welcome");
                    gateway.send(gateway.receive(2));
                });
                Gateway gateway = Gateways.of("""
                        listeners: {db: {address: "127.0.0.1:0", protocol: tcp, service: db}}
                        services: {db: {endpoints: ["%s"]}}
                        """.formatted(origin.address()))) {
            try (Conversation client = Conversation.with(gateway.address("db").getPort())) {
                assertThat(client.receive(7)).isEqualTo("welcome");
                gateway.drain();
                assertThat(gateway.underWay()).isEqualTo(1);
                client.send("hi");
                assertThat(client.hearRest()).isEqualTo("hi");
            }
            while (gateway.underWay() > 0 && !Thread.currentThread().isInterrupted()) {
                Thread.onSpinWait();
            }
        }
    }
}
