package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import meridian.backup.BackupComponent;
import meridian.base.Machine;
import meridian.component.Buckets;
import meridian.component.Topics;
import meridian.pipeline.Names;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Tag("long")
@Timeout(900)
class RestoreTest {
    private static final String FIRST = """
        name: first
        checkpoint: 1s
        parallelism: 2
        sources:
          web: {webhook: {}, columns: {id: int}}
          stored: {keys: {prefix: in/}, columns: {key: string, id: int}}
        steps:
          total: SELECT 'all' AS name, COUNT(*) AS records FROM stored
        sinks:
          shared: {from: web, topic: shared}
          compacted: {from: web, topic: compacted, key: id}
          files: {from: web, files: "s3://lake", format: json}
          total: {from: total, keys: {prefix: total/}, key: name}
        """;
    private static final String SECOND = """
        name: second
        checkpoint: 1s
        sources:
          shared: {topic: shared, columns: {id: int}}
          files: {files: "s3://lake", format: json, every: 1s, columns: {id: int}}
        sinks:
          messages: {from: shared, topic: messages}
          files: {from: files, topic: files}
        """;

    private final AtomicInteger ids = new AtomicInteger();

    @Test
    void pipelines_that_are_backed_up_under_load_continue_without_lost_or_repeated_results(@TempDir Path backups)
            throws Exception {
        try (Pipelines flow = start(backups)) {
            flow.commands.done("files mb s3://lake");
            flow.topics("shared", "messages", "files");
            flow.commands.done("kafka topic create compacted --set cleanup.policy=compact");
            flow.run(FIRST);
            flow.run(SECOND);
            backUpUnderLoad(flow, backups);
        }
        // The second round restores the backup of a restored cluster.
        for (int round = 0; round < 2; round++) {
            try (Pipelines flow = start(backups)) {
                restore(flow, backups);
                assertThat(flow.commands.run("flow show first"))
                        .contains("is paused", "duplicates to compacted topics: compacted.");
                assertThat(flow.commands.run("flow show second"))
                        .contains("is paused")
                        .doesNotContain("duplicates");
                assertThat(flow.messages("shared"))
                        .as("the message of another producer")
                        .contains("{'id':-1}");
                assertThat(flow.commands.fails("flow run " + flow.file(SECOND))).contains("flow resume second");
                flow.commands.done("flow resume --no-wait first");
                flow.commands.done("flow resume --no-wait second");
                write(flow);
                assertEachResultOnce(flow);
                if (round == 0) {
                    backUpUnderLoad(flow, backups);
                } else {
                    assertMissingStateIsReported(flow);
                }
            }
        }
    }

    private static Pipelines start(Path backups) {
        return new Pipelines(TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(Pipelines.DEPENDENCIES)
                .with(new FlowComponent(), new BackupComponent())
                .settings(Pipelines.settings("") + "\nbackup: {every: 0s, to: {url: '" + backups + "'}}")
                .start());
    }

    private void write(Pipelines flow) {
        String row = "{\"id\":" + ids.incrementAndGet() + "}";
        assertThat(flow.post("/first/web", row)).isEqualTo(200);
        new ClusterCommands(flow.cluster).done("kv put in/" + ids + " " + row);
    }

    private void backUpUnderLoad(Pipelines flow, Path backups) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        FutureTask<Boolean> load = new FutureTask<>(() -> {
            while (!done.get()) {
                write(flow);
            }
            return true;
        });
        int before = flow.messages("files").size();
        Thread.ofPlatform().start(load);
        try {
            flow.awaitMessages("files", before + 1);
            flow.produce("shared", "{'id':-1}");
            flow.commands.done("backup now");
        } finally {
            done.set(true);
            load.get();
        }
        assertThat(flow.commands.done("backup show " + backups))
                .containsPattern("pipeline +first.*checkpoint")
                .doesNotContain("its state");
    }

    private static void assertMissingStateIsReported(Pipelines flow) {
        flow.commands.done("flow pause second");
        flow.cluster.node(0).services().use(Topics.class).delete(List.of("messages"));
        flow.commands.done("backup now");

        assertThat(flow.commands.done("backup status")).contains("1 NOT INCLUDED");
        assertThat(flow.cluster.node(0).report().status().toString()).contains("The last good backup lacks 1 item");
    }

    private static void restore(Pipelines flow, Path backups) {
        flow.cluster.stop();
        Machine.disk().delete(flow.cluster.dataFolder(0));
        String newest =
                flow.commands.done("backup list " + backups).lines().toList().getLast();
        flow.commands.done(
                "backup restore " + backups + " --name " + newest + " --config " + flow.cluster.configFile(0));
        flow.cluster.start();
        Await.until(
                "the restore has ended",
                Duration.ofMinutes(5),
                () -> !flow.cluster.node(0).restore().isPending());
    }

    private void assertEachResultOnce(Pipelines flow) {
        List<String> input = flow.messages(Names.of("first").webhook("web"));
        for (String topic : List.of("shared", "messages", "files")) {
            flow.commands.until("kafka topic consume " + topic, ":" + ids + "}");
            assertThat(flow.awaitMessages(topic, input.size()))
                    .as(topic)
                    .filteredOn(row -> !row.contains("-1"))
                    .containsExactlyInAnyOrderElementsOf(input);
        }
        long keys = flow.commands
                .done("kv get --prefix in/")
                .lines()
                .filter(line -> line.contains("in/"))
                .count();
        flow.commands.until("kv get total/all", ":" + keys + "}");
    }

    @Test
    void a_backup_has_the_files_that_several_checkpoints_share(@TempDir Path backups) {
        try (Pipelines flow = start(backups)) {
            flow.topics("ids", "repeated");
            flow.produce(
                    "ids",
                    IntStream.rangeClosed(0, 20_000)
                            .mapToObj(n -> "{'id':" + n % 20_000 + "}")
                            .toArray(String[]::new));
            flow.run("""
                name: repeated
                checkpoint: 1s
                sources: {ids: {topic: ids, columns: {id: string}}}
                steps: {repeated: "SELECT SHA256(id) AS digest, MAX(id) AS id FROM ids GROUP BY SHA256(id) HAVING COUNT(*) = 2"}
                sinks: {repeated: {from: repeated, topic: repeated, key: digest}}
                """);
            flow.awaitMessages("repeated", 1);
            assertThat(flow.cluster.node(0).services().use(Buckets.class).list(Buckets.SYSTEM, "flow/", "", 100))
                    .anyMatch(key -> key.contains("/shared/"));
            flow.commands.done("backup now");

            restore(flow, backups);
            flow.commands.done("flow resume repeated");
            flow.produce("ids", "{'id':7}");

            assertThat(flow.awaitMessages("repeated", 2))
                    .hasSize(2)
                    .last()
                    .asString()
                    .contains("'id':'7'");
        }
    }
}
