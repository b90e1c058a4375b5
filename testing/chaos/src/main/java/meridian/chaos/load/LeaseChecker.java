package meridian.chaos.load;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.chaos.load.LeaseHistory.Farewell;
import meridian.chaos.load.LeaseHistory.Life;
import meridian.chaos.load.LeaseHistory.Renewal;

/**
 * Checker for lease lifetimes. An expiry is dated by the first watch event on any node, which is never early; so an
 * expiry that looks too early was too early.
 */
final class LeaseChecker {
    private final Duration timeToLive;
    private final List<Life> lives;
    private final Map<Bytes, Long> ends;
    private final List<Calamity> calamities;

    /**
     * @param ends when each key's deletion was first seen, by the owners' ticker
     * @param calamities all fault periods
     */
    LeaseChecker(Duration timeToLive, List<Life> lives, Map<Bytes, Long> ends, List<Calamity> calamities) {
        this.timeToLive = timeToLive;
        this.lives = List.copyOf(lives);
        this.ends = new HashMap<>(ends);
        this.calamities = calamities.stream()
                .sorted(Comparator.comparingLong(Calamity::begin))
                .toList();
    }

    /** A fault period, by the owners' ticker. */
    record Calamity(long begin, long end) {}

    /** No lease expires before its full TTL after its grant and after each confirmed renewal. */
    void requireFullTime() {
        for (Life life : lives) {
            Optional<Long> end = Optional.ofNullable(ends.get(life.key()));
            boolean ownDoing = life.farewell() == Farewell.REVOKED && end.isPresent() && end.get() >= life.left();
            if (end.isPresent() && !ownDoing) {
                requireFullTime(life, life.granted(), end.get(), "was gone");
                life.renewals().stream()
                        .filter(Renewal::alive)
                        .forEach(it -> requireFullTime(life, it.requested(), end.get(), "was gone"));
            }
        }
    }

    /** No lease is reported as expired within its promised TTL. */
    void requireTrueNews() {
        for (Life life : lives) {
            life.renewals().stream().filter(it -> !it.alive()).forEach(gone -> {
                requireFullTime(life, life.granted(), gone.responded(), "was reported as expired");
                life.renewals().stream()
                        .filter(Renewal::alive)
                        .forEach(it ->
                                requireFullTime(life, it.requested(), gone.responded(), "was reported as expired"));
            });
        }
    }

    private void requireFullTime(Life life, long from, long end, String what) {
        Finding.require(
                end - from >= timeToLive.toNanos(),
                "the lease of %s %s %d ms after it was promised %d ms: %s",
                life.key(),
                what,
                Duration.ofNanos(end - from).toMillis(),
                timeToLive.toMillis(),
                life);
    }

    /**
     * A lease expires one TTL after its owner stopped renewing, plus the allowed delay. After a fault, which may have
     * changed the leader, the TTL restarts at recovery.
     */
    void requirePromptExpiry(Duration lateMax) {
        for (Life life : lives) {
            long latest = latestEnd(life.left(), timeToLive.plus(lateMax).toNanos());
            Optional.ofNullable(ends.get(life.key()))
                    .ifPresent(end -> Finding.require(
                            end <= latest,
                            "the lease of %s expired %d ms after its owner stopped, %d ms too late: %s",
                            life.key(),
                            Duration.ofNanos(end - life.left()).toMillis(),
                            Duration.ofNanos(end - latest).toMillis(),
                            life));
        }
    }

    private long latestEnd(long left, long allowed) {
        long latest = left + allowed;
        for (Calamity calamity : calamities) {
            if (calamity.end > left && calamity.begin < latest) {
                latest = Math.max(latest, calamity.end + allowed);
            }
        }
        return latest;
    }

    /** How many leases expired for lack of renewal. */
    long silentExpiries() {
        return lives.stream()
                .filter(life -> life.farewell() == Farewell.SILENT && ends.containsKey(life.key()))
                .count();
    }
}
