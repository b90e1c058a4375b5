package meridian.worker;

import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import meridian.pipeline.Plan;
import meridian.pipeline.WorkerApi;
import meridian.server.Json;
import meridian.server.PipeRpc;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.NodeClient;

/** The run from which the JVM creates the worker's AOT cache. It needs no cluster. */
public final class Training {
    private static final WorkerApi.Definition PIPELINE = new WorkerApi.Definition("""
            name: training
            sources:
              events:
                topic: events
                columns: {id: bigint, name: string, amount: "decimal(10,2)", seen: timestamp}
                require: [amount > 0]
                unique: {key: id}
                time: {column: seen}
            steps:
              pairs: SELECT a.* FROM events a JOIN events b ON a.id = b.id AND b.seen BETWEEN a.seen - INTERVAL '1' MINUTE AND a.seen
              windows: SELECT window_start, name, SUM(amount) AS amount FROM TUMBLE(TABLE pairs, DESCRIPTOR(seen), INTERVAL '1' MINUTE) GROUP BY window_start, window_end, name
              totals: SELECT name, COUNT(*) AS events FROM events GROUP BY name
            sinks:
              windows: {from: windows, files: "s3://lake/windows"}
              totals: {from: totals, topic: totals, key: name}
            """, List.of());

    private Training() {}

    public static void main(String[] arguments) throws Exception {
        Json.MAPPER.readValue(Json.encode(WorkerMain.check(PIPELINE)), Plan.class);
        WorkerMain.preview(
                new WorkerApi.PreviewRequest(
                        PIPELINE,
                        WorkerApi.Environment.NONE,
                        Map.of("events", List.of("{\"id\":1,\"name\":\"a\",\"amount\":1,\"seen\":1}")),
                        1),
                NodeClient.overPipe(new PipeRpc(OutputStream.nullOutputStream())));
        KafkaClients kafka = new KafkaClients(Map.of(
                "bootstrap.servers",
                "127.0.0.1:1",
                "max.block.ms",
                "200",
                "request.timeout.ms",
                "200",
                "default.api.timeout.ms",
                "200"));
        // Each fails, after it has loaded most classes of its client.
        Stream.<Callable<?>>of(
                        () -> kafka.consumer("events"),
                        () -> kafka.admin()
                                .describeTopics(List.of("events"))
                                .allTopicNames()
                                .get(),
                        () -> kafka.producer(Map.of("transactional.id", "training"))
                                .partitionsFor("events"))
                .forEach(request -> new FutureTask<>(request).run());
        System.exit(0);
    }
}
