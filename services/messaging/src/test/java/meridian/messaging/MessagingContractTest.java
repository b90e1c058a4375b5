package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.terminal.ComponentContract;
import org.junit.jupiter.api.Test;

/** Messaging stores nothing. A write is a message that comes back, and a read sends the same message again. */
class MessagingContractTest extends ComponentContract {
    private final Map<String, String> sent = new HashMap<>();

    @Override
    protected Component<?> component() {
        return new MessagingComponent();
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite authenticated --on subject");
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
                sent.put(key, value);
                assertThat(read(key)).contains(value);
            }

            @Override
            public Optional<String> read(String key) {
                wire.send("SUB " + key + " 1|UNSUB 1 1|" + Wire.pub(key, sent.getOrDefault(key, "")));
                return Optional.of(wire.payload());
            }

            @Override
            public void close() {
                wire.close();
            }
        };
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
