package meridian.kafka.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.component.application.PlacementOptions;
import meridian.kafka.delay.DelayRelay;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates and deletes queues: a set of related topics, and the settings of their share group. */
abstract class QueueCommand extends AdminCommand {
    @Parameters(paramLabel = "NAME", description = "The queue's name.")
    String name = "";

    @Command(
            description = "Creates a queue: topics for its messages, delayed messages and dead letters.",
            footer = {
                "",
                "Consumers read it as members of the share group of the same name. Messages that they reject, or do not acknowledge",
                "after five deliveries, go to NAME.dead. A message sent to NAME.delayed with the header meridian-delay (such as",
                "10m) or meridian-deliver-at (such as 2027-01-31T08:00:00Z) moves to NAME when it is due.",
                "",
                "Examples:",
                "  meridian kafka queue create jobs",
                "  echo later | meridian kafka topic produce jobs.delayed --header meridian-delay=10s"
            })
    static final class Create extends QueueCommand {
        @Option(names = "--partitions", paramLabel = "N", description = "The number of partitions (default: 1).")
        private @Nullable Integer partitions;

        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        @Override
        void run(Admin admin) {
            Map<String, String> forEver = Map.of("retention.ms", "-1");
            create(
                    admin,
                    List.of(
                            topic(name),
                            topic(name + DelayRelay.DELAYED).configs(forEver),
                            topic(name + DelayRelay.DEAD)
                                    .configs(Map.of(
                                            "retention.ms", "-1", "errors.deadletterqueue.group.enable", "true"))),
                    placement);
            List<AlterConfigOp> reading = Map.of(
                            "share.auto.offset.reset", "earliest",
                            "errors.deadletterqueue.topic.name", name + DelayRelay.DEAD,
                            "errors.deadletterqueue.copy.record.enable", "true")
                    .entrySet()
                    .stream()
                    .map(each -> new AlterConfigOp(
                            new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                    .toList();
            KafkaOptions.get(
                    admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), reading))
                            .all());
            screen.remark("Created queue \"" + name + "\". Its consumers are the share group " + name + ".");
        }

        private NewTopic topic(String topic) {
            return new NewTopic(topic, Optional.ofNullable(partitions), Optional.empty());
        }
    }

    @Command(
            description = "Deletes a queue with all its messages.",
            footer = {"", "Examples:", "  meridian kafka queue delete jobs"})
    static final class Delete extends QueueCommand {
        @Override
        void run(Admin admin) {
            KafkaOptions.get(admin.deleteTopics(Stream.of("", DelayRelay.DELAYED, DelayRelay.DEAD)
                            .map(ending -> name + ending)
                            .toList())
                    .all());
            screen.remark("Deleted " + name + ".");
        }
    }
}
