package meridian.edge.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;

class NearestTest {
    private final List<Endpoint> endpoints =
            Crowd.endpoints(Stream.of("a:80", "b:80 region far", "c:80 region near", "d:80 region near")
                    .map(EndpointInfo::parse)
                    .toList());
    private final Balancer balancer = Crowd.read("{by: nearest, regions: [near, far], spill-over: 10}")
            .over(endpoints, new SimulatedTicker(), new SeededRandomness(1));

    @Test
    void a_full_region_spills_over_to_the_next() {
        begin(20);
        assertThat(inFlight()).containsExactly(0, 0, 10, 10);
        begin(10);
        assertThat(inFlight()).containsExactly(0, 10, 10, 10);
        begin(10);
        assertThat(inFlight()).containsExactly(10, 10, 10, 10);
    }

    @Test
    void if_all_regions_are_full_the_least_loaded_takes_more() {
        begin(40 + 40);
        assertThat(inFlight()).allSatisfy(count -> assertThat(count).isCloseTo(20, within(1)));
    }

    @Test
    void a_failing_region_sheds_requests() {
        for (Endpoint near : endpoints.subList(2, 4)) {
            for (int i = 0; i < 1_000; i++) {
                near.began();
                near.ended(0, 1_000, i % 2 == 0);
            }
        }
        var choices = Crowd.choices(balancer, 1_000);
        assertThat(choices.get(endpoints.get(1))).isCloseTo(300, within(60));
        assertThat(choices).doesNotContainKey(endpoints.get(0));
    }

    private void begin(int requests) {
        IntStream.range(0, requests).forEach(hash -> balancer.choose(hash).began());
    }

    private List<Integer> inFlight() {
        return endpoints.stream().map(Endpoint::inFlight).toList();
    }
}
