package meridian.registry.lookup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.NodeId;

/** Network coordinates: points whose distances approximate the measured round trips, in seconds. */
public final class Coordinates {
    /** As in Consul, whose clients refuse to compare other vectors. */
    private static final int DIMENSIONS = 8;

    private static final int ROUNDS = 200;
    private static final double STEP = 0.25;
    private static final double INITIAL_SPACING = 0.1;
    private static final double MICROSECOND = 1e-6;

    private Coordinates() {}

    /** Relaxes a spring between each pair, as Vivaldi does, but from all round trips at once. */
    public static Map<NodeId, List<Double>> embed(
            List<NodeId> nodes, BiFunction<NodeId, NodeId, Optional<Duration>> roundTrip) {
        double[][] points = new double[nodes.size()][DIMENSIONS];
        List<Runnable> springs = new ArrayList<>();
        for (int i = 0; i < points.length; i++) {
            double[] one = points[i];
            one[i % DIMENSIONS] = i * INITIAL_SPACING;
            for (int j = 0; j < i; j++) {
                double[] other = points[j];
                roundTrip
                        .apply(nodes.get(i), nodes.get(j))
                        .ifPresent(time -> springs.add(() -> relax(one, other, time.toNanos() / 1e9)));
            }
        }
        IntStream.range(0, ROUNDS).forEach(_ -> springs.forEach(Runnable::run));
        return IntStream.range(0, points.length)
                .boxed()
                .collect(Collectors.toMap(
                        nodes::get, i -> Arrays.stream(points[i]).boxed().toList()));
    }

    private static void relax(double[] one, double[] other, double length) {
        double distance = Math.sqrt(IntStream.range(0, DIMENSIONS)
                .mapToDouble(d -> Math.pow(one[d] - other[d], 2))
                .sum());
        double force = STEP * (length - distance) / Math.max(distance, MICROSECOND);
        for (int d = 0; d < DIMENSIONS; d++) {
            double move = force * (one[d] - other[d]);
            one[d] += move;
            other[d] -= move;
        }
    }
}
