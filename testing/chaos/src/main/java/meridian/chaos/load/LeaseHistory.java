package meridian.chaos.load;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;

/** The history of lease owners, per lease. Thread-safe. All times are by one ticker. */
final class LeaseHistory {
    private final Map<Bytes, Life> lives = new LinkedHashMap<>();
    private long renewals;
    private long unknown;

    /** How an owner releases its lease. */
    enum Farewell {
        /** Not released yet. */
        NONE,
        /** It revoked the lease, or tried to. */
        REVOKED,
        /** It stops renewing. */
        SILENT
    }

    /**
     * A completed renewal.
     *
     * @param alive whether the lease was reported to exist
     */
    record Renewal(long requested, long responded, boolean alive) {}

    /**
     * The owner's view of a lease and its one key.
     *
     * @param granted when it was requested
     * @param left when its owner stopped sending requests
     */
    record Life(Bytes key, long granted, List<Renewal> renewals, Farewell farewell, long left) {
        Life {
            renewals = List.copyOf(renewals);
        }

        Life with(Renewal renewal) {
            List<Renewal> more = new ArrayList<>(renewals);
            more.add(renewal);
            return new Life(key, granted, more, farewell, left);
        }

        Life leaving(Farewell how, long when) {
            return new Life(key, granted, renewals, how, when);
        }
    }

    synchronized void granted(Bytes key, long requested) {
        lives.put(key, new Life(key, requested, List.of(), Farewell.NONE, requested));
    }

    synchronized void renewed(Bytes key, Renewal renewal) {
        lives.computeIfPresent(key, (_, life) -> life.with(renewal));
        renewals++;
    }

    synchronized void renewalUnknown() {
        unknown++;
    }

    synchronized void left(Bytes key, Farewell how, long when) {
        lives.computeIfPresent(key, (_, life) -> life.leaving(how, when));
    }

    synchronized List<Life> lives() {
        return List.copyOf(lives.values());
    }

    synchronized Workload.Count count() {
        return new Workload.Count(lives.size() + renewals, unknown);
    }
}
