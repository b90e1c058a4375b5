package meridian.edge.balance;

import java.util.Arrays;
import java.util.List;
import meridian.base.Ticker;

/**
 * Endpoints fill a table in turns, each in an order of its own (Eisenbud and others, "Maglev: A Fast and Reliable Software
 * Network Load Balancer"). Their parts are nearly equal; when one leaves, a few hashes of the others move too.
 */
final class Maglev implements Balancer {
    /** A prime, so that every step through the table comes by all its places. */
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

    /** One endpoint while the table is filled. */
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

        /** The heaviest one has a turn in every round, the others save up for it. */
        boolean isNext(int heaviest) {
            saved += weight;
            if (saved < heaviest) {
                return false;
            }
            saved -= heaviest;
            return true;
        }

        /** The next free place in this one's order. */
        int take(int[] owners) {
            while (owners[place] >= 0) {
                place = (place + step) % SIZE;
            }
            return place;
        }
    }
}
