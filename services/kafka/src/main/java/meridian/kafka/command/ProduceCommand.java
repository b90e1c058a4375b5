package meridian.kafka.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Sends each line of the input as a message.",
        footer = {
            "",
            "Exits when all are acknowledged; with a non-zero exit code if one is not.",
            "",
            "Examples:",
            "  echo hello | meridian kafka topic produce greetings",
            "  meridian kafka topic produce orders --key-separator : < orders.txt"
        })
final class ProduceCommand extends BaseCommand implements Callable<Integer> {
    private static final int LOOKUPS = 20;
    private static final Duration LOOKUP_INTERVAL = Duration.ofMillis(250);

    @Mixin
    private final KafkaOptions connection = new KafkaOptions(context.remote(), disk);

    @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
    private String topic = "";

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "The separator between key and value in a line. Without it messages have no keys.")
    private @Nullable String separator;

    @Option(names = "--header", paramLabel = "KEY=VALUE", description = "A header to add to each message.")
    private Map<String, String> headers = Map.of();

    @Override
    public Integer call() throws IOException {
        Map<String, Object> settings = connection.settings();
        requireTopic(settings);
        settings.put("linger.ms", "5");
        AtomicReference<@Nullable Exception> error = new AtomicReference<>();
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                BufferedReader lines =
                        new BufferedReader(new InputStreamReader(context.input(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null && error.get() == null; line = lines.readLine()) {
                producer.send(message(line), (_, problem) -> error.compareAndSet(null, problem));
            }
            producer.flush();
        }
        Exception problem = error.get();
        if (problem != null) {
            throw new Failure("Not all messages were acknowledged: " + problem.getMessage(), problem);
        }
        return ExitCode.OK;
    }

    /** A producer would wait a minute for a missing topic. One that is being created appears much sooner. */
    private void requireTopic(Map<String, Object> settings) {
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            for (int lookups = 1; consumer.partitionsFor(topic).isEmpty(); lookups++) {
                if (lookups == LOOKUPS) {
                    throw ConsumeCommand.missing(topic);
                }
                LockSupport.parkNanos(LOOKUP_INTERVAL.toNanos());
            }
        } catch (KafkaException e) {
            throw new Failure(String.valueOf(e.getMessage()), e);
        }
    }

    private ProducerRecord<String, String> message(String line) {
        int end = separator == null ? -1 : line.indexOf(separator);
        ProducerRecord<String, String> message = end < 0 || separator == null
                ? new ProducerRecord<>(topic, line)
                : new ProducerRecord<>(topic, line.substring(0, end), line.substring(end + separator.length()));
        headers.forEach((key, value) -> message.headers().add(key, value.getBytes(StandardCharsets.UTF_8)));
        return message;
    }
}
