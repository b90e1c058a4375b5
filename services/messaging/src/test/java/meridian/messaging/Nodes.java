package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;

/** A cluster with messaging, and the raw connections of the current test. */
final class Nodes implements AutoCloseable {
    final TestCluster cluster;
    final ClusterCommands commands;
    private final List<Wire> wires = new ArrayList<>();
    private int probes;

    Nodes(String settings, String... regions) {
        this(TestCluster.inRegions(regions)
                .with(ClusterCommands.REQUIRED)
                .with(new MessagingComponent())
                .settings("messaging: {" + settings + "}")
                .start());
    }

    Nodes(TestCluster cluster) {
        this.cluster = cluster;
        this.commands = new ClusterCommands(cluster);
    }

    int port(int node) {
        return cluster.port(node, "messaging");
    }

    Wire client(int node) {
        return client(node, "");
    }

    Wire client(int node, String options) {
        wires.add(Wire.connect(port(node), options));
        return wires.getLast();
    }

    /** @param subscription a pattern, and optionally a queue group */
    Wire subscriber(int node, String subscription) {
        Wire wire = client(node);
        assertThat(wire.exchange("SUB " + subscription + " 1|")).isEmpty();
        return wire;
    }

    /** Returns when one node knows all earlier subscriptions of another, and that has received all its earlier messages. */
    void sync(int from, int to) {
        String subject = "probe" + ++probes;
        try (Wire receiver = subscriber(to, subject);
                Wire sender = subscriber(from, subject + ".reply")) {
            await("", () -> sender.exchange(Wire.pub(subject + " " + subject + ".reply", "")));
            receiver.payload();
        }
    }

    long total(int node, String name) {
        return Http.get(cluster.port(node, "metrics"), "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("meridian_messaging_" + name + "_total "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    void closeClients() {
        wires.forEach(Wire::close);
        wires.clear();
    }

    @Override
    public void close() {
        closeClients();
        cluster.close();
    }
}
