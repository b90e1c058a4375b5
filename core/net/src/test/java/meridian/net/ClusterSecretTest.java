package meridian.net;

import static meridian.net.Nodes.LONG;
import static meridian.net.Nodes.URGENT;
import static meridian.net.Nodes.bytes;
import static meridian.net.Nodes.echo;
import static meridian.net.Nodes.introduce;
import static meridian.net.Nodes.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.net.Message.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On loopback, a node without the cluster secret is rejected, whichever side dials. */
class ClusterSecretTest {
    private static final Duration MOMENT = Duration.ofMillis(500);

    private final Nodes nodes = new Nodes();
    private final NettyTransport a = nodes.start(config("a", knows("the secret of them all")));

    private static TransportSecurity knows(String secret) {
        return new TransportSecurity.SharedSecret(Bytes.utf8(secret));
    }

    private static TransportConfig config(String name, TransportSecurity security) {
        return new TransportConfig(
                new NodeId(name), Nodes.CLUSTER, new Address("127.0.0.1", 0), security, Nodes.quick(), true);
    }

    @BeforeEach
    void serve() {
        a.serve(URGENT, echo());
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void a_node_with_the_secret_is_accepted() {
        NettyTransport b = nodes.start(config("b", knows("the secret of them all")));
        b.serve(URGENT, echo());
        introduce(a, b);
        assertThat(reply(a.call(b.self(), URGENT, bytes(1), LONG))).isEqualTo(bytes(1));
        assertThat(reply(b.call(a.self(), URGENT, bytes(2), LONG))).isEqualTo(bytes(2));
    }

    @Test
    void a_node_with_a_wrong_secret_or_none_is_rejected() {
        for (TransportSecurity other :
                new TransportSecurity[] {knows("another secret of others"), new TransportSecurity.PlainText()}) {
            NettyTransport b = nodes.start(config("b", other));
            b.serve(URGENT, echo());
            introduce(a, b);
            assertThatThrownBy(() -> a.call(b.self(), URGENT, bytes(1), MOMENT).join())
                    .isNotNull();
            assertThatThrownBy(() -> b.call(a.self(), URGENT, bytes(1), MOMENT).join())
                    .isNotNull();
            b.close();
        }
    }

    @Test
    void a_hello_gets_a_challenge() {
        try (RawPeer outsider = RawPeer.dial(a.address())) {
            outsider.send(RawPeer.hello("b", "a").encode());
            assertThat(outsider.read().orElseThrow().kind()).isEqualTo(Kind.CHALLENGE);
            outsider.send(Message.handshake(Kind.PROOF, new byte[ClusterSecret.NONCE_BYTES + 32]));
            assertThat(outsider.read().orElseThrow().kind()).isEqualTo(Kind.REFUSAL);
            outsider.awaitEnd();
        }
    }

    /** Any process can bind the port of a node that is down. */
    @Test
    void an_impostor_on_the_port_of_a_node_is_sent_nothing() throws Exception {
        try (ServerSocket server = RawPeer.listen()) {
            a.meet(new NodeId("b"), new Address("127.0.0.1", server.getLocalPort()));
            var call = a.call(new NodeId("b"), URGENT, bytes(7), LONG);
            try (RawPeer caller = RawPeer.accept(server)) {
                assertThat(caller.read().orElseThrow().kind()).isEqualTo(Kind.HELLO);
                caller.send(RawPeer.hello("b", "a").encode());
                caller.awaitEnd();
            }
            assertThat(call).isNotDone();
        }
    }

    @Test
    void only_a_node_with_the_secret_can_report_a_duplicate() throws Exception {
        CompletableFuture<NodeId> witness = a.watchForDuplicate();
        try (ServerSocket server = RawPeer.listen()) {
            a.meet(new NodeId("b"), new Address("127.0.0.1", server.getLocalPort()));
            var call = a.call(new NodeId("b"), URGENT, bytes(7), LONG);
            try (RawPeer caller = RawPeer.accept(server)) {
                assertThat(caller.read().orElseThrow().kind()).isEqualTo(Kind.HELLO);
                caller.send(Message.handshake(
                        Kind.REFUSAL, Bytes.utf8(Hello.DUPLICATE).array()));
                caller.awaitEnd();
            }
            assertThat(call).isNotDone();
        }
        assertThat(witness).isNotDone();

        NettyTransport c = nodes.start(config("c", knows("the secret of them all")));
        NettyTransport otherA = nodes.start(config("a", knows("the secret of them all")));
        otherA.serve(URGENT, echo());
        introduce(c, otherA);
        reply(c.call(otherA.self(), URGENT, bytes(1), LONG));
        a.meet(c.self(), c.address());

        assertThat(a.watchForDuplicate()).succeedsWithin(LONG).isEqualTo(c.self());
    }

    @Test
    void a_guessable_secret_is_refused() {
        assertThatThrownBy(() -> knows("secret")).hasMessageContaining("can be guessed");
        assertThat(knows("the secret of them all").toString()).doesNotContain("all");
    }
}
