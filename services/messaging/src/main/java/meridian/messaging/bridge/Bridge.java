package meridian.messaging.bridge;

import java.util.List;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.component.api.Denials;
import meridian.component.api.Request;
import meridian.messaging.protocol.Rights;
import meridian.messaging.route.Subject;
import meridian.server.Refusal;

/**
 * Records a subject in a topic, or publishes a topic as a subject.
 *
 * @param owner who created it, and must keep its permissions; empty if access control was off
 */
public record Bridge(String name, String subject, String topic, boolean toTopic, String owner) {
    List<Permission> permissions() {
        return List.of(
                Rights.needed(Permission.Action.ADMIN, Subject.of(subject)),
                Permission.on("topic", toTopic ? Permission.Action.WRITE : Permission.Action.READ, Bytes.utf8(topic)));
    }

    /** @throws Refusal unless the bridge may run */
    Topics topics(NodeContext node) {
        Denials.of(node.access().authorizer(Request.callerOf(owner)), permissions())
                .ifPresent(_ -> {
                    throw new Refusal("The bridge's owner has lost a permission.");
                });
        return node.services().find(Topics.class).orElseThrow(() -> new Refusal("This node runs without Kafka."));
    }

    /** A bridge's work on this node. */
    interface Running extends AutoCloseable {
        /** Empty unless its last attempt has failed. */
        String error();

        @Override
        void close();
    }
}
