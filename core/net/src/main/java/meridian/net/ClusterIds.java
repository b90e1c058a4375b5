package meridian.net;

import meridian.base.Randomness;

/**
 * A cluster's id is a random odd number. When the cluster continues from a survivor, its id grows by a small step. So every node
 * recognizes those that were left behind, without a list of them.
 */
public final class ClusterIds {
    private static final long STEP = 1L << 32;
    private static final long STEPS_MAX = 1000;

    /** Two survivors that continue separately get different ids, neither of which precedes the other. */
    private static final long VARIATION = 1L << 20;

    private ClusterIds() {}

    public static long next(long id, Randomness randomness) {
        return id + STEP + 2 * Math.floorMod(randomness.nextLong(), VARIATION);
    }

    static boolean precedes(long id, long later) {
        long distance = later - id;
        return id != Transport.NO_CLUSTER_ID
                && later != Transport.NO_CLUSTER_ID
                && distance > STEP / 2
                && distance < STEP * STEPS_MAX;
    }
}
