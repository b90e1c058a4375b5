package meridian.kafka.command;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.server.Json;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Prints all messages of a topic and exits.",
        footer = {
            "",
            "With --group it prints those that no other group member has received, and commits the offsets.",
            "",
            "Examples:",
            "  meridian kafka topic consume orders",
            "  meridian kafka topic consume orders --group billing --count 10",
            "  meridian kafka topic consume orders --output json | jq .key"
        })
class ConsumeCommand extends BaseCommand implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(250);

    @Mixin
    private final KafkaOptions connection = new KafkaOptions(context.remote(), disk);

    @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
    private String topic = "";

    @Option(names = "--group", paramLabel = "NAME", description = "The consumer group to join.")
    private @Nullable String group;

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many messages.")
    private long count = Long.MAX_VALUE;

    @Mixin
    private final Output output = new Output(screen);

    @Command(
            description = "Prints new messages until interrupted.",
            footer = {"", "Examples:", "  meridian kafka topic watch orders"})
    static final class Watch extends ConsumeCommand {
        @Option(names = "--from-beginning", description = "Start with the existing messages.")
        private boolean fromBeginning;

        @Override
        boolean follows() {
            return true;
        }

        @Override
        boolean beginsAtEnd() {
            return !fromBeginning;
        }
    }

    boolean follows() {
        return false;
    }

    boolean beginsAtEnd() {
        return false;
    }

    @Override
    public final Integer call() {
        Map<String, Object> settings = connection.settings();
        settings.put("auto.offset.reset", beginsAtEnd() ? "latest" : "earliest");
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", "false");
        if (group != null) {
            settings.put("group.id", group);
        }
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            begin(consumer);
            long written = 0;
            while (written < count) {
                var records = consumer.poll(POLL);
                for (ConsumerRecord<String, String> record : records) {
                    if (written < count) {
                        write(record);
                        written++;
                    } else if (group != null) {
                        // The group continues with the first message that was not printed.
                        consumer.seek(new TopicPartition(record.topic(), record.partition()), record.offset());
                        break;
                    }
                }
                if (group != null && !records.isEmpty()) {
                    consumer.commitSync();
                }
                if (!follows() && records.isEmpty() && isAtEnd(consumer)) {
                    break;
                }
            }
            return ExitCode.OK;
        } catch (KafkaException e) {
            throw new Failure(String.valueOf(e.getMessage()), e);
        }
    }

    private void begin(KafkaConsumer<String, String> consumer) {
        if (group != null) {
            consumer.subscribe(List.of(topic));
            return;
        }
        List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                .map(each -> new TopicPartition(each.topic(), each.partition()))
                .toList();
        if (partitions.isEmpty()) {
            throw missing(topic);
        }
        consumer.assign(partitions);
    }

    static Failure missing(String topic) {
        return new Failure("There is no topic " + topic + ". Create it: ./meridian kafka topic create " + topic);
    }

    private static boolean isAtEnd(KafkaConsumer<String, String> consumer) {
        var assigned = consumer.assignment();
        return !assigned.isEmpty()
                && consumer.endOffsets(assigned).entrySet().stream()
                        .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
    }

    private void write(ConsumerRecord<String, String> record) {
        output.next(
                () -> Json.object()
                        .put("partition", record.partition())
                        .put("offset", record.offset())
                        .put("timestamp", record.timestamp())
                        .put("key", record.key())
                        .put("value", record.value()),
                () -> screen.print(String.valueOf(record.value())));
    }
}
