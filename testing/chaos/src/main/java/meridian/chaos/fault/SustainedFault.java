package meridian.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.Threads;
import meridian.chaos.host.Network;

/** Network faults that last long enough for a failure detector to declare a member dead. */
enum SustainedFault implements Injection {
    LOSS,
    LINK_BETWEEN_NODES,
    LINK_TO_CLIENTS;

    private static final Duration LENGTH = Duration.ofSeconds(25);
    private static final int LOSS_PERCENT = 20;

    @Override
    public String inject(FaultContext scene) {
        Network network = scene.cluster().network();
        NodeProcess victim = scene.any();
        String other = this == LINK_TO_CLIENTS
                ? Network.HARNESS
                : scene.randomness().pick(scene.cluster().others(victim)).id().name();
        if (this == LOSS) {
            List<String> hosts = Stream.concat(
                            Stream.of(Network.HARNESS),
                            scene.nodes().stream().map(node -> node.id().name()))
                    .toList();
            hosts.forEach(from ->
                    hosts.stream().filter(to -> !to.equals(from)).forEach(to -> network.lose(from, to, LOSS_PERCENT)));
        } else {
            network.cut(victim.id().name(), other);
        }
        Threads.sleep(LENGTH);
        network.heal();
        return (this == LOSS ? "all links" : victim.id() + " to " + other) + "; " + scene.awaitWrite(scene.nodes());
    }
}
