package meridian.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PipelineFileTest {
    private static final String VALID = """
        name: orders
        sources:
          orders:
            topic: input
            columns: {id: int, placed: timestamp}
            time: {column: placed}
        sinks:
          copy: {from: orders, topic: output}
        """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        columns:       | colums:                     | line 5: sources.orders.colums: no such key; did you mean columns?
        column: placed | column: placd               | line 6: sources.orders.time.column: there is no column placd; did you mean placed?
        column: placed | column: id                  | must have the type timestamp
        from: orders   | from: order                 | line 8: sinks.copy.from: there is no source or step order
        topic: input   | bounded: true               | line 3: sources.orders: needs exactly one of topic
        topic: input   | topic: meridian-flow.a.b    | line 4:
        topic: input   | files: s3://lake/a/../b     | is not a location
        topic: input   | files: file:///etc          | is not a location
        topic: input   | http: {connection: a, path: /../b} | is not a path
        topic: input   | jdbc: {connection: a, table: a;b}  | is not TABLE
        topic: output  | keys: {prefix: a}           | line 8: sinks.copy.key: is missing
        topic: output  | topic: output, compact: 1m  | applies only to Parquet files
        topic: output  | topic: &a b, where: *a      | aliases are not supported
        topic: output  | topic: output, format: avro | sinks.copy.schema: is missing
        topic: output  | topic: output, format: parquet      | a topic has json, avro or protobuf
        topic: output  | files: s3://lake/a, format: avro    | apply only to a topic
        topic: output  | topic: b, schema: {registry: a}     | applies only to avro and protobuf
        topic: output  | topic: b, format: avro, schema: {registry: a, message: B} | applies only to protobuf
        sinks:         | sinks: ]                    | line 7: this is not YAML
        """)
    void an_error_names_its_line(String valid, String invalid, String error) {
        assertThatThrownBy(() -> PipelineFile.parse(VALID.replace(valid, invalid)))
                .hasMessageContaining(error);
    }

    @Test
    void bounded_sources_make_a_batch_that_can_have_a_schedule() {
        String scheduled = VALID + "schedule: 0 3 * * *";
        assertThatThrownBy(() -> PipelineFile.parse(scheduled)).hasMessageContaining("all sources are bounded");
        assertThat(PipelineFile.parse(scheduled.replace("time: {column: placed}", "bounded: true"))
                        .pipeline()
                        .schedule()
                        .orElseThrow()
                        .next(Duration.ofHours(4).toMillis()))
                .isEqualTo(Duration.ofHours(27).toMillis());
    }

    @Test
    void the_schema_describes_nested_keys() {
        assertThat(PipelineFile.schema().at("/properties/sources/additionalProperties/properties/postgres/required"))
                .hasToString("[\"connection\",\"table\"]");
    }

    @Test
    void a_long_key_with_many_children_takes_little_memory() {
        String children =
                IntStream.range(0, 5_000).mapToObj(Integer::toHexString).collect(Collectors.joining(","));
        String tooLong = "? " + "k".repeat(30_000) + "\n: {" + children + "}";
        String longest = "? " + "k".repeat(1024) + "\n: {" + children + "}";
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThatThrownBy(() -> PipelineFile.parse(tooLong)).hasMessageContaining("more than 1024 characters");
        assertThatThrownBy(() -> PipelineFile.parse(longest)).hasMessageContaining("no such key");

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(64 << 20);
    }
}
