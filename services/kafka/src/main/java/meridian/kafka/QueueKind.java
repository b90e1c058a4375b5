package meridian.kafka;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.api.Declaration;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.cluster.ResourceId;
import meridian.cluster.VoterPlacement;
import meridian.kafka.delay.DelayRelay;
import meridian.paxos.Content;
import meridian.server.config.Fields;
import org.jspecify.annotations.Nullable;

/** Queues as resources of the administration API. A queue is three topics, and the settings of the share group with its name. */
public final class QueueKind extends ResourceKind<QueueKind.Spec, ResourceKind.NoStatus> {
    public static final QueueKind KIND = new QueueKind();

    /** The fields mean the same as for a topic. */
    public record Spec(
            String home, String survive, @Nullable Integer partitions) {}

    private QueueKind() {
        super("queues", "queue", "topic", NoStatus.class);
    }

    /** Returns the topics of its messages, of its delayed messages and of its dead letters. */
    public static List<String> topics(String queue) {
        return List.of(queue, queue + DelayRelay.DELAYED, queue + DelayRelay.DEAD);
    }

    @Override
    public Content content() {
        return Content.DATA;
    }

    @Override
    public boolean hasResidency() {
        return true;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        VoterPlacement placement = declaration.placement(fields);
        return new Spec(placement.home(), placement.survival().word(), TopicKind.partitions(fields));
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return TopicKind.KIND.nameProblem(name + DelayRelay.DELAYED);
    }

    @Override
    public Set<String> immutableKeys() {
        return Set.of("survive");
    }

    @Override
    public List<ResourceId> parts(String name) {
        return topics(name).stream().map(TopicKind.KIND::id).toList();
    }

    @Override
    public List<ResourceGrant> grants(String name) {
        return Stream.concat(
                        topics(name).stream().map(topic -> TopicKind.KIND.grant(Action.READ_WRITE, topic)),
                        Stream.of(new ResourceGrant(Action.READ, KafkaComponent.GROUP.id(name))))
                .toList();
    }

    @Override
    public boolean startsAtFirstUse() {
        return true;
    }
}
