package meridian.edge.balance;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import meridian.base.SplitMix;
import meridian.base.Ticker;

/**
 * Ketama consistent hashing: endpoints own points on a ring. When one leaves, only its own hashes move, to all others;
 * the same list gives the same ring in every gateway.
 */
final class Ketama implements Balancer {
    /** For an endpoint of average weight. More points give a more even distribution and a larger ring. */
    private static final int POINTS = 160;

    /** The upper half of a word; the lower half holds the owner while the ring is sorted. */
    private static final long POINT = -1L << Integer.SIZE;

    private final long[] points;
    private final HashRing circle;

    Ketama(List<Endpoint> endpoints, Ticker ticker, BalanceConfig config) {
        double[] parts = HashRing.parts(endpoints);
        long[] pointsAndOwners = IntStream.range(0, parts.length)
                .mapToObj(i -> points(endpoints.get(i), i, Math.max(1, Math.round(POINTS * parts.length * parts[i]))))
                .flatMapToLong(own -> own)
                .sorted()
                .toArray();
        this.points = Arrays.stream(pointsAndOwners).map(both -> both & POINT).toArray();
        int[] owners =
                Arrays.stream(pointsAndOwners).mapToInt(both -> (int) both).toArray();
        this.circle = new HashRing(endpoints, owners, ticker, config);
    }

    private static LongStream points(Endpoint endpoint, int owner, long count) {
        long name = SplitMix.hash(endpoint.toString());
        return LongStream.range(0, count).map(i -> point(SplitMix.mix(name + i)) | owner);
    }

    private static long point(long spread) {
        return (spread >>> 1) & POINT;
    }

    @Override
    public Endpoint choose(int hash) {
        long spread = SplitMix.mix(hash);
        int found = Arrays.binarySearch(points, point(spread));
        return circle.from((found >= 0 ? found : -found - 1) % points.length, spread);
    }
}
