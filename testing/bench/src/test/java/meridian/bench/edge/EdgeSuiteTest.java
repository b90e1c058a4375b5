package meridian.bench.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Machine;
import meridian.bench.Suite;
import meridian.bench.process.Cleanup;
import meridian.bench.report.Comparison;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import org.junit.jupiter.api.Test;

class EdgeSuiteTest {
    @Test
    void a_gateway_with_one_listener_is_measured_there_under_the_same_names() {
        assertThat(names(suite(ListenerKind.PLAIN)))
                .containsExactly(
                        "up-seconds", "http1-1k", "http1-1k-max", "reconnect-1k", "stream-1m", "idle-connection");
        assertThat(names(suite(ListenerKind.values()))).containsAll(names(suite(ListenerKind.PLAIN)));
    }

    @Test
    void the_goals_are_about_nginx_and_one_is_about_spring() {
        Measure first = suite(ListenerKind.PLAIN).measures().get(1);
        Comparison comparison =
                new Comparison("meridian", List.of("nginx", "haproxy", "spring"), List.of(first), List.of());

        assertThat(comparison.goal(first, "nginx")).isEqualTo(new Goal.RatioAtMost(1.1));
        assertThat(comparison.goal(first, "haproxy")).isEqualTo(new Goal.None());
        assertThat(comparison.goal(first, "spring")).isEqualTo(new Goal.RatioAtMost(0.4));
    }

    private static List<String> names(Suite suite) {
        return suite.measures().stream().map(Measure::name).toList();
    }

    private static Suite suite(ListenerKind... doors) {
        H2load.Tool tool = new H2load.Tool(Path.of("h2load"), Path.of("."), new Cleanup(), Machine.clock());
        return new EdgeSuite(2500, List.of(doors), tool, Machine.ticker());
    }
}
