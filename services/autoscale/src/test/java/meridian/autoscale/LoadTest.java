package meridian.autoscale;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.testcluster.Http;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The load triples within a minute, and falls again. */
@Tag("process")
class LoadTest {
    private static final String POLICY = "max: 6, window: 2s, scale-down: {stabilization: 5s}";

    @AutoClose
    private final ScaleCluster scale = new ScaleCluster("", "eu", "eu", "eu");

    /** Sends without waiting for responses, at a rate that can be changed. */
    private static final class Load implements AutoCloseable {
        volatile int perSecond;
        private final CompletableFuture<?> ended;

        Load(int initial, Runnable send) {
            perSecond = initial;
            ended = CompletableFuture.runAsync(
                    () -> {
                        // Pauses end at fixed times, so that a busy machine does not lower the rate.
                        long next = Machine.ticker().nanos();
                        for (int rate = perSecond; rate > 0; rate = perSecond) {
                            send.run();
                            next += TimeUnit.SECONDS.toNanos(1) / rate;
                            LockSupport.parkNanos(next - Machine.ticker().nanos());
                        }
                    },
                    Thread::startVirtualThread);
        }

        @Override
        public void close() {
            perSecond = 0;
            ended.join();
        }
    }

    private void tripleAndFall(int perSecond, Runnable send) {
        scale.awaitSize(1, "steady");
        try (Load load = new Load(perSecond, send)) {
            scale.commands.until("scale list", "steady +\\w+ \\w+ is [1-9]");
            load.perSecond = 3 * perSecond;
            scale.commands.until("scale list", " [3-6] +[3-6] +(steady|limited)");
            load.perSecond = perSecond;
            scale.awaitSize(1, "steady");
        }
    }

    @Test
    void no_request_through_the_gateways_fails() {
        scale.apply(POLICY, ScaleCluster.app("one"), "signals: {rate: {service: shop, target: 25}}");
        List<Integer> ports = Stream.of(0, 1, 2).map(scale::gatewayPort).toList();
        List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();

        tripleAndFall(20, () -> {
            int port = ports.get(responses.size() % 3);
            responses.add(
                    CompletableFuture.supplyAsync(() -> Http.post(port, "/1500", "body"), Thread::startVirtualThread));
        });

        assertThat(responses)
                .hasSizeGreaterThan(100)
                .map(each -> each.join().body())
                .containsOnly("one");
    }

    @Test
    void each_job_of_a_queue_is_done_once() throws IOException {
        scale.commands.done("kafka queue create jobs");
        String broker = "127.0.0.1:" + scale.cluster.port(0, "kafka");
        Path done = Files.createFile(scale.cluster.home().resolve("done"));
        scale.apply(
                POLICY,
                "process: {health: none, " + ScaleCluster.java(ExampleConsumer.class, "'" + broker + "', " + done, done)
                        + "}",
                "signals: {queue: {name: jobs, target: 30}}");
        List<String> sent = new ArrayList<>();

        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer())) {
            tripleAndFall(8, () -> {
                sent.add("job" + sent.size());
                producer.send(new ProducerRecord<>("jobs", sent.getLast()));
            });
        }

        scale.commands.until("scale list", "queue jobs is 0 ");
        await(
                "all jobs are done",
                () -> Bytes.wrap(Machine.disk().read(done)).toUtf8().lines().count(),
                count -> count >= sent.size());
        assertThat(Files.readAllLines(done)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void the_lag_of_a_group_that_has_never_run_starts_its_first_consumer() {
        scale.commands.done("kafka topic create orders");
        scale.apply(
                "min: 0, max: 3, process: {command: [sleep, 600], health: none}",
                "signals: {lag: {topic: orders, group: billing, target: 2}}");
        scale.awaitSize(0, "steady");

        scale.commands.pipe("a\nb\nc\n", "kafka", "topic", "produce", "orders");

        scale.awaitSize(2, "steady");
    }
}
