package meridian.flow;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("process")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FilesTest {
    @AutoClose
    private final Pipelines flow = new Pipelines("");

    private final ClusterCommands commands = flow.commands;

    @AfterEach
    void pause() {
        flow.pauseAll();
    }

    @Test
    void new_objects_become_partitioned_parquet_once_although_the_worker_is_killed() {
        flow.topics("report");
        flow.upload(
                "lake/in/1.csv",
                "shop,price,sold\nnorth,1.50,2026-01-01 10:00:00\nbroken\n\"a/b\",2,2026-01-02T10:00:00+01:00\n");
        String columns = "{shop: string, price: 'decimal(9,2)', sold: timestamp}";
        flow.run("""
            name: convert
            checkpoint: 1s
            sources: {sales: {files: "s3://lake/in", format: csv, every: 1s, columns: %s}}
            sinks: {sales: {from: sales, files: "s3://lake/out", partition-by: shop, compact: 4s}}
            """.formatted(columns));
        flow.awaitMessages("meridian-flow.convert.rejects", 1);
        flow.killWorker("convert");
        flow.upload("lake/in/2.csv", "price,shop\n3,north\n");
        flow.awaitStatus("convert", "(?s)is running.*sinks.sales +3 ");
        commands.done("flow stop convert --yes");
        assertThat(commands.done("files ls s3://lake/out/shop=north/")).contains("compacted-part-convert.sales");

        assertThat(flow.run("""
            name: report
            sources: {sales: {files: "s3://lake/out", format: parquet, columns: %s}}
            steps: {shops: "SELECT shop, SUM(price) AS price, MAX(sold) AS sold FROM sales GROUP BY shop ORDER BY shop"}
            sinks: {shops: {from: shops, topic: report}}
            """.formatted(columns))).contains("has finished");
        assertThat(flow.awaitMessages("report", 2))
                .containsExactly(
                        "{'shop':'a/b','price':2.00,'sold':'2026-01-02T09:00:00'}",
                        "{'shop':'north','price':4.50,'sold':'2026-01-01T10:00:00'}");
    }

    @Test
    void a_foreign_header_an_overflow_and_a_false_gzip_file_are_rejected() {
        flow.upload("lake/odd/0.csv.gz", "plain text");
        flow.upload("lake/odd/1.csv", "id;size\n1;2\n");
        flow.upload("lake/odd/2.csv", "id,size\n1,1e300\n");
        assertThat(commands.done("flow preview " + flow.file("""
            name: odd
            sources: {odd: {files: "s3://lake/odd", format: csv, columns: {id: int, size: float}}}
            sinks: {odd: {from: odd, files: "s3://lake/even"}}
            """)))
                .contains("Not in GZIP format", "none of the columns", "size is not a valid FLOAT");
    }

    @Test
    void a_scheduled_batch_runs_again_and_expires_only_its_own_files() {
        flow.upload("lake/events/1.json", "{\"id\":1}\n");
        flow.upload("lake/counts/foreign", "kept");
        commands.done("flow run --no-wait " + flow.file("""
            name: counts
            schedule: 2s
            sources: {events: {files: "s3://lake/events", format: json, columns: {id: int}}}
            steps: {counts: "SELECT 'all' AS name, COUNT(*) AS n FROM events"}
            sinks:
              key: {from: counts, keys: {prefix: count/}, key: name}
              file: {from: counts, files: "s3://lake/counts", format: json, partition-by: n, retention: 1s}
            """));
        commands.until("files ls s3://lake/counts/", "n=1");
        flow.upload("lake/events/2.json", "{\"id\":2}");
        commands.until("kv get count/all", "\"n\":2");
        assertThat(await(
                        "the first file to expire",
                        () -> commands.done("files ls s3://lake/counts/"),
                        listing -> !listing.contains("n=1")))
                .contains("n=2", "foreign");
    }

    @Test
    void a_preview_runs_a_java_function_and_writes_nothing() throws IOException {
        Path source = Files.writeString(
                flow.cluster.home().resolve("Twice.java"),
                "public class Twice extends org.apache.flink.table.functions.ScalarFunction { public int eval(Integer n) { return 2 * n; } }");
        Path jar = source.resolveSibling("twice.jar");
        tool("javac", "-proc:none", "-cp", Pipelines.classPath(), source.toString());
        tool("jar", "cf", jar.toString(), "-C", flow.cluster.home().toString(), "Twice.class");
        commands.done("files cp " + jar + " s3://lake/twice.jar");
        flow.upload("lake/numbers/1.json", "{\"n\":21}");
        String file = flow.file("""
            name: twice
            functions: {twice: {jar: "s3://lake/twice.jar", class: Twice}}
            sources:
              numbers: {files: "s3://lake/numbers", format: json, columns: {n: int}}
              unused: {webhook: {}, columns: {n: int}}
            steps: {doubled: SELECT twice(n) AS n FROM numbers}
            sinks: {doubled: {from: doubled, files: "s3://lake/doubled"}}
            """);
        assertThat(commands.done("flow preview " + file)).contains("-- sinks.doubled\nn\n42");
        assertThat(commands.done("files ls s3://lake/")).doesNotContain("doubled");
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
