package meridian.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CpuRatiosTest {
    private final CpuRatios recorded = new CpuRatios(Map.of("get", 2.0, "set", 1.0));

    @Test
    void a_ratio_is_the_median_of_the_peers_time_divided_by_ours_in_each_round() {
        String report = """
                {"systems": {"peer": {}, "meridian": {}}, "measures": [
                  {"name": "up", "systems": {"meridian": {"rounds": [{"value": 3}]}, "peer": {"rounds": [{"value": 1}]}}},
                  {"name": "get", "systems": {
                    "meridian": {"rounds": [{"CPU": 10}, {"CPU": 20}, {"CPU": 10}]},
                    "peer": {"rounds": [{"CPU": 30}, {"CPU": 40}, {"CPU": 5}]}}}]}
                """.replace("CPU", "serverCpuMicrosPerOperation");

        assertThat(CpuRatios.ofReport(report, "meridian").byMeasure()).isEqualTo(Map.of("get", 2.0));
    }

    @Test
    void only_a_fall_of_more_than_a_quarter_is_a_regression() {
        assertThat(new CpuRatios(Map.of("get", 1.4, "set", 0.8, "new", 0.1)).regressionsFrom(recorded))
                .containsExactly("get: the operations per CPU second have fallen from 2.00 to 1.40 of the peer's.");
    }

    @Test
    void a_run_with_nothing_to_compare_fails() {
        assertThatThrownBy(() -> new CpuRatios(Map.of("new", 1.0)).regressionsFrom(recorded))
                .hasMessageContaining("no measure");
    }
}
