package meridian.autoscale.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.autoscale.AutoscaleComponent;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimulationTest {
    @Test
    void a_new_instance_costs_at_once_and_serves_after_its_start_time() {
        Simulation simulation = new Simulation(
                Trace.parse("0,100\n600,100"), 1e6, Duration.ZERO, Duration.ofMinutes(1), Duration.ofSeconds(1));

        Simulation.Outcome outcome = simulation.run(_ -> 2, 0, 1);

        assertThat(outcome.requests()).isBetween(59_000L, 61_000L);
        assertThat(outcome.late()).isBetween(5_700L, 6_400L);
        assertThat(outcome.instanceMinutes()).isBetween(19.9, 20.0);
    }

    @Test
    void an_invalid_trace_is_refused_with_its_line() {
        assertThatThrownBy(() -> Trace.parse("time,load\n60,1\n30,1")).hasMessageStartingWith("line 3:");
    }

    @Test
    void the_command_compares_with_a_fixed_fleet_and_draws_a_picture(@TempDir Path home) throws IOException {
        Files.writeString(
                home.resolve("shop.yaml"),
                "{name: shop, max: 20, process: {command: app}, signals: {rate: {service: shop, target: 70}}}");
        Files.writeString(home.resolve("load.csv"), "2027-01-04T08:00:00Z,70\n2027-01-04T09:00:00Z,700\n");

        String out = new ClusterCommands(home, List.of(new AutoscaleComponent()))
                .done("scale simulate %s/shop.yaml --trace %<s/load.csv --svg %<s/shop.svg".formatted(home));

        assertThat(out)
                .containsPattern("autoscaled +\\d+ +0 % +3\\d\\d ")
                .containsPattern("fixed at 10 +\\d+ +0 % +600 ");
        assertThat(home.resolve("shop.svg")).content().contains("<polyline", "Mon 08:30:00");
    }
}
