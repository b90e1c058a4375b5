package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.net.LinkLimits;
import meridian.net.NettyTransport;
import meridian.net.TransportConfig;
import meridian.net.TransportSecurity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first node of a grown cluster has lost its data, and its configuration lists only itself. The connections are real. */
@Tag("node")
class RejoinTest {
    private final List<NettyTransport> transports = new ArrayList<>();

    @TempDir
    Path folder;

    private Node second;

    private record Node(RaftConfig config, NettyTransport transport, ClusterBootstrap bootstrap) {
        Member self() {
            return config.self();
        }
    }

    private Node start(String name, long incarnation, Node... hosts) {
        NettyTransport transport = NettyTransport.start(
                new TransportConfig(
                        new NodeId(name),
                        "test",
                        new Address("127.0.0.1", 0),
                        new TransportSecurity.PlainText(),
                        LinkLimits.DEFAULT,
                        false),
                Machine.ticker(),
                Machine.randomness());
        transports.add(transport);
        Member self = new Member(transport.self(), incarnation, transport.address(), "", "", false);
        List<Member> initial = hosts.length == 0 ? List.of(self) : List.of(hosts[0].self());
        RaftConfig config = RaftConfig.of(folder.resolve(name + "-" + incarnation), "test", self, initial);
        ClusterBootstrap bootstrap =
                new ClusterBootstrap(transport, config, new Ledger(folder.resolve("ledger")), Machine.disk());
        bootstrap.start();
        return new Node(config, transport, bootstrap);
    }

    @BeforeEach
    void grow_a_cluster_and_stop_its_first_node() throws InterruptedException {
        Node first = start("n1", 1);
        first.bootstrap().decide();
        second = start("n2", 2, first);
        second.bootstrap().belongsTo(second.bootstrap().decide());
        first.transport().close();
    }

    @AfterEach
    void close() {
        transports.forEach(NettyTransport::close);
    }

    private static void ask(Node from, Node to) {
        from.transport().meet(to.self().node(), to.self().peer());
        from.bootstrap().request(to.self().node()).join();
    }

    @Test
    void it_rejoins_if_a_member_has_dialled_it() throws InterruptedException {
        Node wiped = start("n1", 7);
        Cluster.await(
                "the old connection has ended",
                () -> second.transport().connected().isEmpty());
        ask(second, wiped);

        assertThat(wiped.bootstrap().decide())
                .containsExactly(second.self().asLearner(), wiped.self().asLearner());
    }

    @Test
    void otherwise_it_starts_a_second_cluster_which_the_first_does_not_talk_to() throws InterruptedException {
        Node wiped = start("n1", 7);
        wiped.bootstrap().decide();

        assertThatThrownBy(() -> ask(wiped, second)).hasMessageContaining("could not be sent");
    }

    @Test
    void the_cluster_id_survives_a_restart() throws InterruptedException {
        second.transport().close();
        Machine.disk().createFolders(second.config().groupFolder());
        Node wiped = start("n1", 7);
        wiped.bootstrap().decide();
        Node restarted = start("n2", 2, wiped);

        assertThatThrownBy(() -> ask(restarted, wiped)).hasMessageContaining("could not be sent");
    }
}
