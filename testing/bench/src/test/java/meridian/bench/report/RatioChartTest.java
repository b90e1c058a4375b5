package meridian.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RatioChartTest {
    @Test
    void a_longer_time_is_a_loss() {
        assertThat(Ratio.ofRow("sql,patroni,failover,lower,2,1,4,2027-01-03").advantage())
                .isEqualTo(new Spread(0.5, 0.25, 1));
        assertThat(Ratio.ofRow("sql,patroni,commits,higher,2,1,4,2027-01-03").advantage())
                .isEqualTo(new Spread(2, 1, 4));
    }

    @Test
    void the_published_charts_show_the_recorded_results() {
        Path folder = Path.of("../../docs/benchmarks");

        assertThat(RatioChart.files(Ratio.recorded(folder.resolve("data"))))
                .containsOnlyKeys("ratios.svg", "variants.svg")
                .allSatisfy((name, svg) -> assertThat(folder.resolve(name))
                        .as("run ./meridian bench chart")
                        .content(StandardCharsets.UTF_8)
                        .isEqualTo(svg));
    }
}
