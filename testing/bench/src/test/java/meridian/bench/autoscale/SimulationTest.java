package meridian.bench.autoscale;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import meridian.autoscale.spec.Target;
import org.junit.jupiter.api.Test;

class SimulationTest {
    private static Trace ramp(double from, double to, Duration length) {
        return new Trace(new TreeMap<>(Map.of(Trace.ORIGIN, from, Trace.ORIGIN + length.toMillis(), to)));
    }

    @Test
    void a_new_instance_costs_at_once_and_serves_after_its_start_time() {
        Simulation simulation = new Simulation(
                ramp(100, 100, Duration.ofMinutes(10)),
                1e6,
                Duration.ZERO,
                Duration.ofMinutes(1),
                Duration.ofSeconds(1));

        Simulation.Outcome outcome = simulation.run(_ -> 2, 0, 1);

        assertThat(outcome.requests()).isBetween(59_000L, 61_000L);
        assertThat(outcome.late()).isBetween(5_700L, 6_400L);
        assertThat(outcome.instanceMinutes()).isBetween(19.9, 20.0);
    }

    @Test
    void the_policy_follows_a_ramp_in_time_and_costs_less_than_a_fixed_fleet() {
        Target target = Target.parse(
                "{name: shop, max: 20, process: {command: app}, signals: {rate: {service: shop, target: 70}}}");
        Simulation simulation = new Simulation(
                ramp(70, 700, Duration.ofHours(1)),
                100,
                Duration.ofMillis(100),
                Duration.ofSeconds(10),
                Duration.ofMillis(500));

        Simulation.Outcome scaled = simulation.run(new SimulatedController(simulation, target), 1, 1);

        assertThat(scaled.late()).isLessThan(scaled.requests() / 20_000);
        assertThat(scaled.instanceMinutes()).isBetween(300.0, 399.0);
        assertThat(simulation.run(_ -> 10, 10, 1).instanceMinutes()).isEqualTo(600);
    }
}
