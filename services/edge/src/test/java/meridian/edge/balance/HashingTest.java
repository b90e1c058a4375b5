package meridian.edge.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HashingTest {
    private static final int HASHES = 100_000;

    @ParameterizedTest
    @CsvSource({"KETAMA, 0.25", "MAGLEV, 0.05"})
    void each_gets_its_share_of_the_hashes(Algorithm algorithm, double tolerance) {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.places(1, 1, 1, 1, 2, 2, 2));
        var choices = Crowd.choices(Crowd.balancer(algorithm, endpoints), HASHES);
        choices.forEach((endpoint, count) ->
                assertThat((double) count * 10 / HASHES / endpoint.weight()).isCloseTo(1, within(tolerance)));
    }

    /** @param others the part of the others' hashes that moves too */
    @ParameterizedTest
    @CsvSource({"KETAMA, 0", "MAGLEV, 0.03"})
    void when_one_of_ten_leaves_hardly_any_hashes_move_but_its_own(Algorithm algorithm, double others) {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.equal(10));
        Balancer before = Crowd.balancer(algorithm, endpoints);
        Balancer after = Crowd.balancer(algorithm, endpoints.subList(0, 9));
        int own = 0;
        int moved = 0;
        for (int hash = 0; hash < HASHES; hash++) {
            Endpoint old = before.choose(hash);
            if (old == endpoints.get(9)) {
                own++;
            } else if (old != after.choose(hash)) {
                moved++;
            }
        }
        assertThat((double) own / HASHES).isCloseTo(0.1, within(0.02));
        assertThat((double) moved / HASHES).isLessThanOrEqualTo(others);
    }

    @ParameterizedTest
    @EnumSource(names = {"KETAMA", "MAGLEV"})
    void the_order_of_the_list_does_not_matter(Algorithm algorithm) {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.equal(10));
        List<Endpoint> reversed = endpoints.stream()
                .sorted(Comparator.comparing(Endpoint::toString).reversed())
                .toList();
        Balancer one = Crowd.balancer(algorithm, endpoints);
        Balancer other = Crowd.balancer(algorithm, reversed);
        for (int hash = 0; hash < 1_000; hash++) {
            assertThat(one.choose(hash)).isEqualTo(other.choose(hash));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KETAMA", "MAGLEV"})
    void a_hot_key_overloads_no_endpoint(Algorithm algorithm) {
        List<Endpoint> endpoints = Crowd.endpoints(Crowd.equal(10));
        Balancer balancer = Crowd.balancer(algorithm, endpoints);
        for (int inFlight = 1; inFlight <= 1_000; inFlight++) {
            balancer.choose(4711).began();
            int most = endpoints.stream().mapToInt(Endpoint::inFlight).max().orElseThrow();
            assertThat(most).isLessThanOrEqualTo((int) Math.ceil(inFlight * 1.25 / 10));
        }
    }
}
