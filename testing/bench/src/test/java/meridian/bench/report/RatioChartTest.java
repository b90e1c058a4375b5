package meridian.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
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
    void the_published_chart_shows_the_recorded_results() throws IOException {
        Path folder = Path.of("../../docs/benchmarks");

        assertThat(Files.readString(folder.resolve("ratios.svg")))
                .as("run ./meridian bench chart")
                .isEqualTo(RatioChart.svg(Ratio.recorded(folder.resolve("data"))));
    }
}
