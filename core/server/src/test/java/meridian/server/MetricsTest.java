package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import meridian.base.Durations;
import meridian.base.Machine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsTest {
    private final Metrics metrics = new Metrics(Machine.ticker());

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void durations_are_a_cumulative_histogram() {
        Durations durations = new Durations();
        metrics.durations("work_seconds", "How long work took", durations);
        durations.add(TimeUnit.MILLISECONDS.toNanos(3));
        durations.add(TimeUnit.MILLISECONDS.toNanos(40));
        durations.add(TimeUnit.SECONDS.toNanos(60));
        assertThat(metrics.scrape())
                .contains(
                        "# HELP work_seconds How long work took",
                        "# TYPE work_seconds histogram",
                        "work_seconds_bucket{le=\"0.0025\"} 0\n",
                        "work_seconds_bucket{le=\"0.005\"} 1\n",
                        "work_seconds_bucket{le=\"0.05\"} 2\n",
                        "work_seconds_bucket{le=\"5.0\"} 2\n",
                        "work_seconds_bucket{le=\"+Inf\"} 3\n",
                        "work_seconds_count 3\n",
                        "work_seconds_sum 60.043\n");
    }

    @Test
    void there_is_a_gauge_for_each_current_entry() {
        Map<String, Double> lags = new HashMap<>(Map.of("a", 1.0, "b", 2.0));
        Runnable takeBack = metrics.gauges("lag", "How far behind", "group", () -> lags);
        assertThat(metrics.scrape()).contains("lag{group=\"a\"} 1.0", "lag{group=\"b\"} 2.0");
        lags.remove("a");
        assertThat(metrics.scrape()).contains("lag{group=\"b\"} 2.0").doesNotContain("group=\"a\"");
        takeBack.run();
        assertThat(metrics.scrape()).doesNotContain("lag");
    }

    @Test
    void a_process_reports_its_resource_usage() {
        assertThat(metrics.withProcess().scrape())
                .containsPattern("process_cpu_seconds_total [0-9.]*[1-9]")
                .containsPattern("process_open_fds [1-9]")
                .containsPattern("process_max_fds [1-9]")
                .containsPattern("process_start_time_seconds [1-9]")
                .containsPattern("system_cpus [1-9]");
    }
}
