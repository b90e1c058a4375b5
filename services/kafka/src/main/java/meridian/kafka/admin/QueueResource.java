package meridian.kafka.admin;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.api.ResourceKind;
import meridian.base.Bytes;
import meridian.kafka.LocalTopics;
import meridian.kafka.QueueKind;
import meridian.kafka.TopicKind;
import meridian.kafka.delay.DelayRelay;
import meridian.server.Refusal;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** Serves {@link QueueKind}. A queue exists when all its topics do. */
public record QueueResource(TopicResource topics) implements Resource<QueueKind.Spec, ResourceKind.NoStatus> {
    @Override
    public QueueKind kind() {
        return QueueKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        if (use == Use.SEE || use == Use.READ_SPEC) {
            return topics.denial(user, use, name);
        }
        Stream<Permission> group = Stream.of(Permission.on("group", Action.ADMIN, Bytes.utf8(name)))
                .filter(_ -> use == Use.PUT);
        return Denials.of(
                user,
                Stream.concat(
                                QueueKind.topics(name).stream()
                                        .map(topic -> Permission.on("topic", Action.ADMIN, Bytes.utf8(topic))),
                                group)
                        .toList());
    }

    @Override
    public Collection<String> names() {
        Collection<String> all = topics.names();
        return all.stream()
                .filter(name -> all.containsAll(QueueKind.topics(name)))
                .toList();
    }

    @Override
    public Optional<QueueKind.Spec> find(String name) {
        return topics.find(name)
                .filter(_ -> QueueKind.topics(name).stream()
                        .skip(1)
                        .allMatch(topic -> topics.find(topic).isPresent()))
                .map(topic -> new QueueKind.Spec(topic.home(), topic.survive(), topic.partitions()));
    }

    @Override
    public ResourceKind.NoStatus status(Request request, String name) {
        return new ResourceKind.NoStatus();
    }

    @Override
    public QueueKind.Spec complete(QueueKind.Spec wanted, Optional<QueueKind.Spec> current) {
        int partitions = Optional.ofNullable(wanted.partitions())
                .or(() -> current.map(QueueKind.Spec::partitions))
                .orElse(topics.usualPartitions());
        return new QueueKind.Spec(wanted.home(), wanted.survive(), partitions);
    }

    /** The queue's own topic comes last. So a topic with its name that lacks the others is no interrupted creation, and is refused. */
    private List<Change<TopicKind.Spec>> changes(Change<QueueKind.Spec> change) {
        QueueKind.Spec queue = change.wanted();
        return QueueKind.topics(change.name()).reversed().stream()
                .map(name -> {
                    Optional<TopicKind.Spec> current = topics.find(name);
                    boolean isOwn = name.equals(change.name());
                    Refusal.unless(
                            !isOwn || current.isEmpty() || change.current().isPresent(),
                            REFUSED,
                            "There is a topic \"" + name + "\" already.");
                    Map<String, String> settings = new HashMap<>(isOwn ? Map.of() : Map.of("retention.ms", "-1"));
                    if (name.equals(change.name() + DelayRelay.DEAD)) {
                        settings.put("errors.deadletterqueue.group.enable", "true");
                    }
                    current.ifPresent(topic -> settings.putAll(topic.settings()));
                    String home = current.filter(_ -> change.current().stream()
                                    .allMatch(old -> old.home().equals(queue.home())
                                            && !change.residency().restricts()))
                            .map(TopicKind.Spec::home)
                            .orElse(queue.home());
                    boolean fsync = current.map(TopicKind.Spec::fsync).orElse(true);
                    return new Change<>(
                            name,
                            current,
                            topics.complete(
                                    new TopicKind.Spec(home, queue.survive(), queue.partitions(), fsync, settings),
                                    current),
                            change.placed(),
                            Set.of(),
                            Set.of(),
                            change.residency());
                })
                .toList();
    }

    @Override
    public void check(Request request, Change<QueueKind.Spec> change) {
        changes(change).forEach(topic -> topics.check(request, topic));
    }

    @Override
    public void apply(Request request, Change<QueueKind.Spec> change) {
        List<AlterConfigOp> reading = Map.of(
                        "share.auto.offset.reset", "earliest",
                        "errors.deadletterqueue.topic.name", change.name() + DelayRelay.DEAD,
                        "errors.deadletterqueue.copy.record.enable", "true")
                .entrySet()
                .stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        for (Change<TopicKind.Spec> topic : changes(change)) {
            if (topic.name().equals(change.name())) {
                LocalTopics.await(topics.admin()
                        .get()
                        .incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.GROUP, change.name()), reading))
                        .all());
            }
            topics.apply(request, topic);
        }
    }

    @Override
    public void delete(Request request, String name) {
        LocalTopics.await(
                topics.admin().get().deleteTopics(QueueKind.topics(name)).all());
    }
}
