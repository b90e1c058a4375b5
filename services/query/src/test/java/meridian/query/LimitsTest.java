package meridian.query;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("process")
class LimitsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "memory: 512MiB | query.memory | select md5(repeat('x', 1500000000))",
                "timeout: 8s | query.timeout | select levenshtein(a, a) from (select repeat('x', 3000000) a)",
                "scratch-size: 10MiB | query.scratch-size | from range(9999999999)"
            })
    void a_query_that_exceeds_a_limit_fails_alone(String setting, String error, String sql) {
        try (Analysis node = new Analysis(setting)) {
            assertThat(node.fails("query --output csv", sql)).contains("exceeded " + error);
            await("its worker to be killed", node::workers, List::isEmpty);
            assertThat(node.rows("select 1")).containsExactly("1");
        }
    }

    @Test
    void a_killed_worker_fails_only_its_own_query() {
        try (Analysis node = new Analysis("")) {
            String first = node.startEndless("range(1)", "");
            ProcessHandle victim = node.workers().getFirst();
            String second = node.startEndless("range(1)", "");
            victim.destroyForcibly();
            assertThat(node.awaitError(first, "")).contains("The worker failed", "137");
            assertThat(node.call(QueryApi.POLL, second, "").at("/stage/name").asText())
                    .isEqualTo("running");
        }
    }

    @Test
    void a_query_waits_for_the_worker_of_one_whose_client_is_gone() {
        try (Analysis node = new Analysis("workers-max: 1")) {
            String abandoned = node.startEndless("range(1)", "");
            assertThat(node.rows("select 1")).containsExactly("1");
            assertThat(node.awaitError(abandoned, "")).contains("canceled");
        }
    }

    @Test
    void a_worker_starts_at_the_first_query_and_stops_when_idle() {
        try (Analysis node = new Analysis("idle-timeout: 1s")) {
            assertThat(node.workers()).isEmpty();
            assertThat(node.rows("select 1")).containsExactly("1");
            await("the worker to stop", node::workers, List::isEmpty);
            await(
                    "its files to be deleted",
                    () -> Stream.of(node.cluster
                                    .dataFolder(0)
                                    .resolve("query")
                                    .toFile()
                                    .listFiles())
                            .flatMap(user -> Stream.of(user.list()))
                            .toList(),
                    List::isEmpty);
        }
    }

    @Test
    void queries_respect_the_disk_reserve() {
        try (Analysis node = new Analysis("")) {
            String id = node.startEndless("range(1)", "");
            node.cluster.setFreeDisk(0, 0);
            assertThat(node.awaitError(id, "")).contains("node.disk-reserve");
        }
    }
}
