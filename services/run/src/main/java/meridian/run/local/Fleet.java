package meridian.run.local;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.run.ProcessTemplate;

/**
 * The instances of a target in a region: written by the controller, and followed by the agents.
 *
 * @param specs of these instances, by their version
 */
record Fleet(List<Assignment> assignments, Map<Integer, ProcessTemplate> specs) {
    static final Fleet EMPTY = new Fleet(List.of(), Map.of());

    /**
     * @param misplaced it is being replaced on a node that has fewer
     * @param stopping it counts towards the maximum until its node has reported that it has stopped
     */
    record Assignment(String id, String node, int version, boolean misplaced, boolean stopping) {
        Assignment stopped() {
            return new Assignment(id, node, version, misplaced, true);
        }

        Assignment moved() {
            return new Assignment(id, node, version, true, stopping);
        }
    }

    ProcessTemplate specOf(Assignment assignment) {
        return Objects.requireNonNull(specs.get(assignment.version));
    }
}
