package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.terminal.ComponentContract;
import org.junit.jupiter.api.Test;

/** Messaging stores nothing. A write is a message that comes back, and nothing is lost if messages reach every node. */
class MessagingContractTest extends ComponentContract {
    private static final int MESSAGES = 200;

    @Override
    protected Component<?> component() {
        return new MessagingComponent();
    }

    /** Subjects store nothing. */
    @Override
    protected Optional<Restricted> restricted() {
        return Optional.empty();
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite authenticated --on subject");
    }

    @Override
    protected String revocationError() {
        return "Authentication Revoked|Permissions Violation";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("CONNECT {\"name\":\"").array();
    }

    @Override
    protected ComponentContract.Client connect(int port, Optional<String> token) {
        Wire wire = Wire.connect(port, ",'auth_token':'" + token.orElse("") + "'");
        return new ComponentContract.Client() {
            @Override
            public void write(String key, String value) {
                wire.send("SUB " + key + " 1|UNSUB 1 1|" + Wire.pub(key, value));
                assertThat(wire.payload()).isEqualTo(value);
            }

            @Override
            public Optional<String> read(String key) {
                return Optional.empty();
            }

            @Override
            public void close() {
                wire.close();
            }
        };
    }

    @Override
    protected void assertNothingIsLost(int node) {
        Nodes nodes = new Nodes(cluster());
        for (int other : cluster().runningNodes()) {
            assertDelivery(nodes, node, other);
            assertDelivery(nodes, other, node);
        }
    }

    /** Each message is published once, and must arrive once and in order. */
    private static void assertDelivery(Nodes nodes, int from, int to) {
        Wire subscriber = nodes.subscriber(to, "numbers");
        nodes.sync(from, to);
        List<String> numbers =
                IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
        Wire publisher = nodes.client(from);
        numbers.forEach(number -> publisher.send(Wire.pub("numbers", number)));
        numbers.forEach(number -> assertThat(subscriber.payload()).isEqualTo(number));
        nodes.closeClients();
    }

    /** Both sides keep serving, and nothing is kept for the node's return. */
    @Test
    @Override
    protected void a_cut_stops_its_replication() {
        Nodes nodes = new Nodes(cluster());
        Wire isolated = nodes.subscriber(2, "news");
        Wire reachable = nodes.subscriber(1, "news");
        nodes.sync(0, 1);
        nodes.sync(0, 2);
        long dropped = nodes.total(0, "dropped");

        cluster().cut(2);
        try {
            nodes.client(0).exchange(Wire.pub("news", "lost").repeat(1000));
            assertThat(reachable.payload()).isEqualTo("lost");
            await(dropped + 1000, () -> nodes.total(0, "dropped"));
            nodes.client(2).exchange(Wire.pub("news", "local"));
            assertThat(isolated.payload()).isEqualTo("local");
        } finally {
            cluster().heal(2);
        }
        nodes.commands.done("status --wait 120");
        nodes.sync(0, 2);

        nodes.client(0).exchange(Wire.pub("news", "new"));
        assertThat(isolated.payload()).isEqualTo("new");
        nodes.closeClients();
    }
}
