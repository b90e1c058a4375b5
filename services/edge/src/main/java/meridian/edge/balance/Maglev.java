package meridian.edge.balance;

import java.util.Arrays;
import java.util.List;
import meridian.base.SplitMix;
import meridian.base.Ticker;

/**
 * Maglev hashing: endpoints fill a table in turns, each by its own permutation (Eisenbud et al., "Maglev: A Fast and
 * Reliable Software Network Load Balancer"). Shares are nearly equal; when one endpoint leaves, a few hashes of the
 * others move too.
 */
final class Maglev implements Balancer {
    /** A prime, so that every step size visits all slots. */
    private static final int SIZE = 65_537;

    private final HashRing circle;

    Maglev(List<Endpoint> endpoints, Ticker ticker, BalanceConfig config) {
        this.circle = new HashRing(endpoints, table(endpoints), ticker, config);
    }

    private static int[] table(List<Endpoint> endpoints) {
        int[] owners = new int[SIZE];
        Arrays.fill(owners, -1);
        Turns[] turns = endpoints.stream().map(Turns::new).toArray(Turns[]::new);
        int heaviest = endpoints.stream().mapToInt(Endpoint::weight).max().orElseThrow();
        int left = SIZE;
        while (true) {
            for (int i = 0; i < turns.length; i++) {
                if (turns[i].isNext(heaviest)) {
                    owners[turns[i].take(owners)] = i;
                    left--;
                    if (left == 0) {
                        return owners;
                    }
                }
            }
        }
    }

    @Override
    public Endpoint choose(int hash) {
        long spread = SplitMix.mix(hash);
        return circle.from((int) Long.remainderUnsigned(spread, SIZE), spread);
    }

    /** The state of one endpoint while the table is filled. */
    private static final class Turns {
        private final int weight;
        private final int step;
        private int place;
        private int saved;

        Turns(Endpoint endpoint) {
            long name = SplitMix.hash(endpoint.toString());
            this.weight = endpoint.weight();
            this.place = (int) Long.remainderUnsigned(SplitMix.mix(name), SIZE);
            this.step = 1 + (int) Long.remainderUnsigned(SplitMix.mix(name + 1), SIZE - 1);
        }

        /** The heaviest endpoint has a turn in every round; the others accumulate credit. */
        boolean isNext(int heaviest) {
            saved += weight;
            if (saved < heaviest) {
                return false;
            }
            saved -= heaviest;
            return true;
        }

        /** The next free slot in this endpoint's permutation. */
        int take(int[] owners) {
            while (owners[place] >= 0) {
                place = (place + step) % SIZE;
            }
            return place;
        }
    }
}
