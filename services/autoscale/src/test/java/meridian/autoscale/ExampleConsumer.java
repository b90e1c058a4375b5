package meridian.autoscale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Takes 100 ms for each job of the queue, and appends it to a file. On SIGTERM it finishes its batch. */
public final class ExampleConsumer {
    private ExampleConsumer() {}

    public static void main(String... arguments) throws IOException {
        AtomicBoolean stopping = new AtomicBoolean();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopping.set(true);
            stopped.join();
        }));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", arguments[0], "group.id", "jobs", "max.poll.records", 5);
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("jobs"));
            while (!stopping.get()) {
                for (var job : consumer.poll(Duration.ofMillis(200))) {
                    ScaleCluster.pause(100);
                    Files.writeString(Path.of(arguments[1]), job.value() + "\n", StandardOpenOption.APPEND);
                }
                consumer.commitSync();
            }
        } finally {
            stopped.complete(true);
        }
    }
}
