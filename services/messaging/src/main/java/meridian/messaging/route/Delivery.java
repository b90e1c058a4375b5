package meridian.messaging.route;

import java.util.List;
import java.util.stream.Stream;
import meridian.base.NodeId;

/**
 * What a node does with a message.
 *
 * @param plain whether it goes to the subscriptions without a queue group
 * @param queues the groups of which it goes to one member there
 */
public record Delivery(NodeId node, boolean plain, List<String> queues) {
    Delivery and(Delivery other) {
        return new Delivery(
                node,
                plain || other.plain,
                Stream.concat(queues.stream(), other.queues.stream()).toList());
    }
}
