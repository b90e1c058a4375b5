package meridian.kafka.command;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import meridian.base.Poll;
import meridian.cluster.VoterPlacement;
import meridian.command.BaseCommand;
import meridian.command.Failure;
import meridian.component.application.PlacementOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import picocli.CommandLine.Mixin;

/** Base class of commands that use Kafka's admin client. */
abstract class AdminCommand extends BaseCommand implements Runnable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int POLLS_MAX = 60;
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(3);

    /** Creating a topic is often the first use of Kafka, which starts the brokers. */
    private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(3);

    @Mixin
    final KafkaOptions connection = new KafkaOptions(context.remote(), disk, context.passwords());

    @Override
    public final void run() {
        try (Admin admin = connection.admin()) {
            run(admin);
        }
    }

    abstract void run(Admin admin);

    /** Without placement options, Kafka spreads the leaders and the replicas. */
    final void create(Admin admin, List<NewTopic> topics, PlacementOptions options) {
        if (options.isGiven()) {
            VoterPlacement placement = connection.remote.with(options::resolve);
            create(
                    admin,
                    topics.stream()
                            .map(topic -> placed(admin, topic, placement))
                            .toList());
        } else {
            create(admin, topics);
        }
    }

    private NewTopic placed(Admin admin, NewTopic topic, VoterPlacement placement) {
        // Only the brokers know the default number of partitions.
        NewTopic probe = new NewTopic(topic.name(), topic.numPartitions(), (short) 1);
        int partitions = KafkaOptions.get(create(admin, List.of(probe), new CreateTopicsOptions().validateOnly(true))
                .numPartitions(topic.name()));
        return new NewTopic(topic.name(), HomeAssignment.assign(admin, placement, partitions))
                .configs(HomeAssignment.settings(
                        placement.survival(), Objects.requireNonNullElse(topic.configs(), Map.of())));
    }

    final void create(Admin admin, List<NewTopic> topics) {
        create(admin, topics, new CreateTopicsOptions());
        // The controller responds before the brokers know the topics.
        List<String> names = topics.stream().map(NewTopic::name).toList();
        Poll.until(
                METADATA_TIMEOUT,
                () -> KafkaOptions.get(admin.listTopics().names()).containsAll(names));
    }

    /** At the first use of Kafka one broker responds while others are still starting. */
    private CreateTopicsResult create(Admin admin, List<NewTopic> topics, CreateTopicsOptions options) {
        options.timeoutMs((int) CREATE_TIMEOUT.toMillis());
        for (int polls = 0; true; polls++) {
            try {
                CreateTopicsResult result = admin.createTopics(topics, options);
                KafkaOptions.get(result.all());
                return result;
            } catch (Failure e) {
                if (!(e.getCause() instanceof InvalidReplicationFactorException) || polls == POLLS_MAX) {
                    throw e;
                }
                if (polls == 0) {
                    screen.remark("Not enough brokers are running yet: waiting for more.");
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }
}
