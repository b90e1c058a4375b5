package meridian.edge.balance;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.server.config.ConfigFile;
import meridian.server.config.Kind;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedTicker;

/** Test endpoints and balancer configurations. */
final class Crowd {
    private Crowd() {}

    /** The default configuration of an algorithm. */
    static BalanceConfig by(Algorithm algorithm) {
        String regions = algorithm == Algorithm.NEAREST ? ", regions: [near, far]" : "";
        return read("{by: " + Kind.written(algorithm) + regions + "}");
    }

    static BalanceConfig read(String yaml) {
        return ConfigFile.read(yaml, Path.of(""), BalanceConfig::read);
    }

    static List<EndpointInfo> places(int... weights) {
        return IntStream.range(0, weights.length)
                .mapToObj(i -> EndpointInfo.parse("10.0.0." + i + ":80 region near weight " + weights[i]))
                .toList();
    }

    static List<EndpointInfo> equal(int count) {
        int[] weights = new int[count];
        Arrays.fill(weights, 1);
        return places(weights);
    }

    static List<Endpoint> endpoints(List<EndpointInfo> places) {
        return places.stream().map(Endpoint::new).toList();
    }

    static Balancer balancer(Algorithm algorithm, List<Endpoint> endpoints) {
        return by(algorithm).over(endpoints, new SimulatedTicker(), new SeededRandomness(1));
    }

    /** How often each one is chosen by so many different hashes; none of the requests takes any time. */
    static Map<Endpoint, Integer> choices(Balancer balancer, int requests) {
        Map<Endpoint, Integer> counts = new HashMap<>();
        for (int i = 0; i < requests; i++) {
            counts.merge(balancer.choose(i), 1, Integer::sum);
        }
        return counts;
    }
}
