package meridian.console.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.component.FaultTolerance;

/**
 * The cluster as one node sees it at one moment.
 *
 * @param seenFrom that node, which is among the nodes
 * @param events recent events, newest last
 */
public record ClusterView(
        String cluster, String seenFrom, long at, List<NodeView> nodes, List<Event> events, FaultTolerance tolerance) {
    public ClusterView {
        nodes = List.copyOf(nodes);
        events = List.copyOf(events);
    }

    ClusterView(String cluster, String seenFrom, long at, List<NodeView> nodes, List<Event> events) {
        this(cluster, seenFrom, at, nodes, events, FaultTolerance.NOT_CHECKED);
    }

    Optional<NodeView> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** The local node, whose view of the group is the most current. */
    NodeView self() {
        return node(seenFrom).orElseGet(() -> NodeView.neverSeen(seenFrom, ""));
    }

    List<String> members(boolean learners) {
        List<String> found = new ArrayList<>();
        for (JsonNode member : self().facts().path("members")) {
            if (member.path("learner").asBoolean() == learners) {
                found.add(member.path("id").asText());
            }
        }
        return found;
    }

    /** A node that is connected still votes, even if it is too busy to send its status. */
    List<NodeView> votersUp() {
        return members(false).stream()
                .flatMap(id -> node(id).stream())
                .filter(node -> node.state() != NodeView.State.DOWN)
                .toList();
    }

    /** How many more voters can fail without losing quorum; negative if quorum is lost. */
    int spare() {
        int majority = members(false).size() / 2 + 1;
        return votersUp().size() - majority;
    }

    List<NodeView> up() {
        return nodes.stream().filter(NodeView::isUp).toList();
    }

    List<NodeView> down() {
        return nodes.stream()
                .filter(node -> node.state() == NodeView.State.DOWN)
                .toList();
    }
}
