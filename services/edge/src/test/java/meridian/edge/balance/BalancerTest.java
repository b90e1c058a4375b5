package meridian.edge.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BalancerTest {
    @ParameterizedTest
    @EnumSource
    void weight_zero_is_chosen_only_if_all_weights_are_zero(Algorithm algorithm) {
        List<Endpoint> some = Crowd.endpoints(Crowd.places(0, 1, 0, 2));
        assertThat(Crowd.choices(Crowd.balancer(algorithm, some), 1_000)).containsOnlyKeys(some.get(1), some.get(3));
        List<Endpoint> none = Crowd.endpoints(Crowd.places(0, 0));
        assertThat(Crowd.choices(Crowd.balancer(algorithm, none), 1_000)).containsOnlyKeys(none);
    }

    @ParameterizedTest
    @EnumSource
    void a_new_endpoint_gets_its_share_gradually(Algorithm algorithm) {
        Traffic traffic = new Traffic(Crowd.by(algorithm), Crowd.equal(10), 1);
        traffic.run(2_000, Duration.ofSeconds(5));
        traffic.join(4);
        long joined = traffic.nanos();
        traffic.run(2_000, Duration.ofSeconds(20));
        List<Traffic.Response> responses = traffic.finish();
        double first =
                share(responses, 4, joined, joined + Duration.ofSeconds(1).toNanos());
        double later = share(responses, 4, joined + Duration.ofSeconds(10).toNanos(), traffic.nanos());
        assertThat(first).isBetween(0.001, 0.05);
        assertThat(later).isBetween(0.07, 0.13);
    }

    private static double share(List<Traffic.Response> responses, int origin, long from, long to) {
        List<Traffic.Response> then = responses.stream()
                .filter(response -> response.sent() >= from && response.sent() < to)
                .toList();
        return (double) then.stream()
                        .filter(response -> response.origin() == origin)
                        .count()
                / then.size();
    }

    @ParameterizedTest
    @EnumSource(names = {"ADAPTIVE", "RANDOM", "WEIGHTED_ROUND_ROBIN", "LEAST_REQUESTS", "TWO_CHOICES", "RESOURCES"})
    void idle_endpoints_get_requests_by_weight(Algorithm algorithm) {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.places(1, 3, 6));
        Map<Endpoint, Integer> choices = Crowd.choices(Crowd.balancer(algorithm, endpoints), 10_000);
        assertThat(choices.get(endpoints.get(0))).isCloseTo(1_000, within(150));
        assertThat(choices.get(endpoints.get(1))).isCloseTo(3_000, within(200));
        assertThat(choices.get(endpoints.get(2))).isCloseTo(6_000, within(200));
    }

    @ParameterizedTest
    @EnumSource(names = {"ADAPTIVE", "LEAST_REQUESTS", "TWO_CHOICES", "PEAK_EWMA", "KETAMA", "MAGLEV"})
    void requests_in_flight_follow_the_weights(Algorithm algorithm) {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.places(1, 3, 6));
        endpoints.forEach(endpoint -> {
            endpoint.began();
            endpoint.ended(0, 1_000_000, false);
        });
        Balancer balancer = Crowd.balancer(algorithm, endpoints);
        IntStream.range(0, 10_000).forEach(hash -> balancer.choose(hash).began());
        assertThat(endpoints.get(0).inFlight()).isCloseTo(1_000, within(250));
        assertThat(endpoints.get(1).inFlight()).isCloseTo(3_000, within(750));
        assertThat(endpoints.get(2).inFlight()).isCloseTo(6_000, within(1_000));
    }

    @Test
    void the_next_balancer_uses_a_new_weight() {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.places(1, 1));
        endpoints.getFirst().placed(Crowd.places(3).getFirst());
        assertThat(Crowd.choices(Crowd.balancer(Algorithm.ADAPTIVE, endpoints), 1_000)
                        .get(endpoints.getFirst()))
                .isCloseTo(750, within(60));
    }

    @Test
    void round_robin_takes_each_in_turn() {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.places(1, 2, 3));
        Balancer balancer = Crowd.balancer(Algorithm.ROUND_ROBIN, endpoints);
        for (int i = 0; i < 30; i++) {
            assertThat(balancer.choose(0)).isEqualTo(endpoints.get(i % 3));
        }
    }

    @Test
    void weighted_round_robin_spreads_the_turns_of_each_evenly() {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.places(1, 2, 4, 13));
        Balancer balancer = Crowd.balancer(Algorithm.WEIGHTED_ROUND_ROBIN, endpoints);
        List<Endpoint> turns =
                IntStream.range(0, 10_000).mapToObj(balancer::choose).toList();
        for (Endpoint endpoint : endpoints) {
            List<Integer> own = new ArrayList<>();
            for (int i = 0; i < turns.size(); i++) {
                if (turns.get(i) == endpoint) {
                    own.add(i);
                    assertThat(own.size()).isCloseTo((i + 1) * endpoint.weight() / 20, within(3));
                }
            }
            assertThat(IntStream.range(1, own.size())
                            .map(i -> own.get(i) - own.get(i - 1))
                            .distinct()
                            .count())
                    .isLessThanOrEqualTo(3);
        }
    }

    @Test
    void a_node_that_works_four_times_slower_gets_a_quarter_by_its_reports() {
        Traffic traffic = new Traffic(Crowd.by(Algorithm.RESOURCES), Crowd.equal(5), 1);
        traffic.slow(0, 4);
        traffic.run(400, Duration.ofSeconds(10));
        long settled = traffic.nanos();
        traffic.run(400, Duration.ofSeconds(60));
        assertThat(share(traffic.finish(), 0, settled, Long.MAX_VALUE)).isCloseTo(0.25 / 4.25, within(0.015));
    }

    @Test
    void an_old_report_is_ignored() {
        SimulatedTicker ticker = new SimulatedTicker();
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.equal(2));
        Balancer balancer = Crowd.by(Algorithm.RESOURCES).over(endpoints, ticker, new SeededRandomness(1));
        report(endpoints, ticker);
        for (Endpoint endpoint : endpoints) {
            endpoint.began();
            endpoint.ended(ticker.nanos(), 1_000_000, false);
        }
        ticker.advance(Duration.ofSeconds(1));
        report(endpoints, ticker);
        assertThat(Crowd.choices(balancer, 1_000).get(endpoints.get(0))).isCloseTo(100, within(10));
        ticker.advance(Duration.ofSeconds(31));
        assertThat(Crowd.choices(balancer, 1_000).get(endpoints.get(0))).isCloseTo(500, within(10));
    }

    /** The first one is nine times as busy with the same number of requests. */
    private static void report(List<Endpoint> endpoints, SimulatedTicker ticker) {
        endpoints.get(0).reported(ticker.nanos(), 0.9, 0);
        endpoints.get(1).reported(ticker.nanos(), 0.1, 0);
    }

    @Test
    void an_endpoint_that_fails_immediately_is_avoided() {
        Traffic traffic = new Traffic(Crowd.by(Algorithm.ADAPTIVE), Crowd.equal(10), 1);
        traffic.run(2_000, Duration.ofSeconds(5));
        traffic.fail(4);
        long turn = traffic.nanos();
        traffic.run(2_000, Duration.ofSeconds(10));
        assertThat(share(traffic.finish(), 4, turn, Long.MAX_VALUE)).isBetween(0.0, 0.01);
    }
}
