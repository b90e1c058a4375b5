package meridian.store.simulation;

import java.time.Duration;
import meridian.store.simulation.ClientRecords.Renewal;

/** Checks that no lease expires before its promised TTL, and none is renewed after its expiry. */
final class LeaseCheck {
    private LeaseCheck() {}

    static void require(GroundTruth truth, ClientRecords records) {
        truth.ended().forEach((lease, ended) -> {
            if (!records.revoked().contains(lease)) {
                requireFullTime(lease, ended, truth.grantedAt(lease), truth.timeToLive(lease));
            }
        });
        records.renewals().forEach(renewal -> check(renewal, truth, records));
    }

    private static void check(Renewal renewal, GroundTruth truth, ClientRecords records) {
        Duration ended = truth.ended().get(renewal.lease());
        if (renewal.alive() && ended != null && !records.revoked().contains(renewal.lease())) {
            requireFullTime(renewal.lease(), ended, renewal.requested(), truth.timeToLive(renewal.lease()));
        }
        if (!renewal.alive() && (ended == null || ended.compareTo(renewal.responded()) > 0)) {
            throw new AssertionError("called gone and was not: " + renewal + ", ended " + ended);
        }
    }

    private static void requireFullTime(long lease, Duration ended, Duration from, Duration timeToLive) {
        if (ended.compareTo(from.plus(timeToLive)) < 0) {
            throw new AssertionError(
                    "lease " + lease + " ended at " + ended + ", less than " + timeToLive + " after " + from);
        }
    }
}
