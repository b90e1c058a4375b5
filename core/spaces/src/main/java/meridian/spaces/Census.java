package meridian.spaces;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.raft.Member;

/** Asks all nodes how they are. Those who want to know at the same time share one round. */
final class Census {
    private static final Service SERVICE = new Service(70, "spaces-census", Service.Lane.URGENT);
    private static final Duration PATIENCE = Duration.ofMillis(1500);

    private final Transport links;
    private final FirstGroup first;
    private final long backup;
    private final Supplier<Map<Integer, NodeState.Progress>> groups;
    private CompletableFuture<Map<NodeId, NodeState>> round = CompletableFuture.completedFuture(Map.of());

    Census(Transport links, FirstGroup first, Supplier<Map<Integer, NodeState.Progress>> groups, long backup) {
        this.backup = backup;
        this.links = links;
        this.first = first;
        this.groups = groups;
    }

    void start() {
        links.serve(SERVICE, (_, _) -> CompletableFuture.completedFuture(own().encode()));
    }

    private NodeState own() {
        Map<NodeId, Duration> roundTrips = new HashMap<>();
        links.links().stream()
                .filter(LinkStatus::connected)
                .forEach(link -> link.roundTrip().ifPresent(time -> roundTrips.put(link.peer(), time)));
        return new NodeState(groups.get(), roundTrips, backup);
    }

    /** Without those that do not answer. */
    synchronized CompletableFuture<Map<NodeId, NodeState>> take() {
        if (round.isDone()) {
            Map<NodeId, NodeState> heard = new ConcurrentHashMap<>(Map.of(links.self(), own()));
            round = CompletableFuture.allOf(first.members().stream()
                            .map(Member::node)
                            .filter(node -> !node.equals(links.self()))
                            .map(node -> links.call(node, SERVICE, new byte[0], PATIENCE)
                                    .thenAccept(answer -> heard.put(node, NodeState.decode(answer))))
                            .toArray(CompletableFuture<?>[]::new))
                    .handle((_, _) -> heard);
        }
        return round.copy();
    }
}
