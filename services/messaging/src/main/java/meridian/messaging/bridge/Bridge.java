package meridian.messaging.bridge;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.List;
import java.util.stream.Stream;
import meridian.access.Permission;
import meridian.api.DataFlow;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.base.Bytes;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.component.Topics;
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

    /** A pattern that begins with a wildcard can match the subjects of every application. */
    Stream<DataFlow> flows(ResidencyTable table) {
        ResourceId id = BridgeKind.KIND.id(name);
        Stream<ResourceId> subjects = subject.startsWith("*.") || subject.equals(">")
                ? table.restricted(ResourceType.APPLICATION).stream().map(ResourceType.APPLICATION::id)
                : Stream.of(ResourceType.SUBJECT.id(subject));
        return subjects.map(
                each -> toTopic ? new DataFlow(id, each, Topics.id(topic)) : new DataFlow(id, Topics.id(topic), each));
    }

    /** @throws Refusal unless the bridge may run */
    Topics topics(NodeContext node) {
        Denials.of(node.access().authorizer(Request.callerOf(owner)), permissions())
                .ifPresent(_ -> {
                    throw new Refusal(REFUSED, "The bridge's owner has lost a permission.");
                });
        ResidencyTable table = node.residencies().table();
        DataFlow.requireAllowed(flows(table), table);
        return node.services()
                .find(Topics.class)
                .orElseThrow(() -> new Refusal(REFUSED, "This node runs without Kafka."));
    }

    /** A bridge's work on this node. */
    interface Running extends AutoCloseable {
        /** Empty unless its last attempt has failed. */
        String error();

        @Override
        void close();
    }
}
