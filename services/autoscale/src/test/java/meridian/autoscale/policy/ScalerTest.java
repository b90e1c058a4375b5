package meridian.autoscale.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import meridian.autoscale.spec.Target;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScalerTest {
    private static final String RATE = "signals: {rate: {service: shop, target: 10}}\n";

    /** Decides once a second. */
    private static final class Run {
        final Policy policy;
        Scaler scaler;
        long millis;
        int size;
        int forecast;
        String reason = "";

        Run(int size, String settings) {
            this.policy = Target.parse("name: shop\nwebhook: {endpoint: cloud}\n" + settings)
                    .policy();
            this.size = size;
            this.scaler = Scaler.start(0, size);
        }

        /** @param values of the signals; NaN for a missing one */
        int after(int seconds, double... values) {
            for (int second = 0; second < seconds; second++) {
                millis += 1000;
                List<Reading> readings = IntStream.range(0, values.length)
                        .mapToObj(i -> policy.signals().get(i).reading(values[i], size))
                        .toList();
                Scaler.Decision decision = scaler.decide(
                        policy, new Scaler.Input(millis, size, readings, policy.scheduled(millis), forecast));
                scaler = decision.next();
                size = decision.size();
                reason = decision.reason();
            }
            return size;
        }
    }

    @Test
    void a_burst_scales_up_at_once_and_a_smaller_rise_is_averaged() {
        Run run = new Run(4, RATE + "max: 50");
        assertThat(run.after(60, 35)).isEqualTo(4);

        assertThat(run.after(1, 49)).isEqualTo(4);
        assertThat(run.after(1, 105)).isEqualTo(11);
        assertThat(run.reason).contains("rate shop is 105 (target 10)");
    }

    @Test
    void a_deviation_within_the_tolerance_changes_nothing() {
        Run run = new Run(40, RATE + "max: 50");

        assertThat(run.after(300, 435)).isEqualTo(40);
        assertThat(run.after(300, 365)).isEqualTo(40);
        assertThat(run.after(300, 355)).isLessThan(40);
    }

    @Test
    void it_scales_down_after_the_stabilization_window_in_steps() {
        Run run = new Run(20, RATE + "max: 50\nscale-down: {step: 3, step-percent: 0, period: 10s}");

        assertThat(run.after(60, 10)).isEqualTo(20);
        assertThat(run.reason).endsWith("limited by scale-down.stabilization");
        assertThat(run.after(10, 10)).isEqualTo(17);
        assertThat(run.after(10, 10)).isEqualTo(14);
    }

    @Test
    void it_scales_up_after_the_stabilization_window_in_steps() {
        Run run = new Run(2, RATE + "max: 7\nscale-up: {stabilization: 10s, step: 1, step-percent: 100}");

        assertThat(run.after(10, 900)).isEqualTo(2);
        assertThat(run.after(5, 900)).isEqualTo(4);
        assertThat(run.after(5, 900)).isEqualTo(7);
        assertThat(run.reason).endsWith("limited by max");
    }

    @Test
    void a_missing_signal_prevents_scaling_down_but_not_up() {
        Run run = new Run(5, "min: 0\nmax: 9\nsignals: {queue: [{name: a, target: 10}, {name: b, target: 10}]}");

        assertThat(run.after(1000, Double.NaN, 0)).isEqualTo(5);
        assertThat(run.after(100, Double.NaN, 80)).isEqualTo(8);
        assertThat(run.after(59, 0, 0)).isEqualTo(8);
    }

    @Test
    void the_last_instance_stops_after_the_idle_timeout_and_the_first_one_starts_without_delay() {
        Run run = new Run(1, RATE + "min: 0\nmax: 9\nscale-up: {stabilization: 1m}\nscale-down: {stabilization: 0s}");

        assertThat(run.after(299, 0)).isEqualTo(1);
        assertThat(run.after(1, 0)).isZero();
        assertThat(run.after(1, 0.01)).isEqualTo(1);
    }

    @Test
    void a_value_up_to_the_activation_threshold_starts_nothing() {
        Run run = new Run(0, "min: 0\nmax: 9\nsignals: {lag: {topic: a, group: b, target: 100, activation: 3}}");

        assertThat(run.after(9, 3)).isZero();
        assertThat(run.after(1, 4)).isEqualTo(1);
    }

    @Test
    void latency_scales_in_proportion_to_the_ready_instances() {
        assertThat(new Run(4, "max: 9\nsignals: {latency: {service: shop, target: 200ms}}").after(1, 300))
                .isEqualTo(6);
    }

    @Test
    void the_forecast_only_adds_capacity() {
        Run run = new Run(2, RATE + "max: 9");
        run.forecast = 4;

        assertThat(run.after(1, 10)).isEqualTo(4);
        assertThat(run.after(200, 70)).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "2027-01-04T06:59:59Z,0",
        "2027-01-04T07:00:00Z,6",
        "2027-01-04T16:59:59Z,6",
        "2027-01-04T17:00:00Z,0",
        "2027-01-09T12:00:00Z,0",
        "2027-07-05T06:00:00Z,6"
    })
    void a_schedule_applies_from_its_start_to_its_end_in_its_time_zone(Instant time, int min) {
        Run run = new Run(
                1, "max: 9\nschedules: [{start: 0 8 * * MON-FRI, end: 0 18 * * *, timezone: Europe/Paris, min: 6}]");

        assertThat(run.policy.scheduled(time.toEpochMilli())).isEqualTo(min);
    }

    @Test
    void no_input_moves_the_size_out_of_its_limits() {
        SeededRandomness random = new SeededRandomness(1);
        Run run = new Run(500, RATE + "min: 2\nmax: 9");

        for (int i = 0; i < 500; i++) {
            run.forecast = random.nextInt(12);
            double value =
                    random.pick(List.of(0.0, -5.0, 42.0, Double.MAX_VALUE, Double.NaN, Double.POSITIVE_INFINITY));
            assertThat(run.after(i == 0 ? 1 : random.nextInt(90), value)).isBetween(2, 9);
        }
    }
}
