package meridian.chaos.load.cdn;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import meridian.chaos.load.Finding;

/** After an acknowledged purge no gateway serves an older version. */
final class CdnChecker {
    /** An object that changes without a purge, although its readers are told of one. The check must fail for it. */
    static final String CANARY = "canary";

    private static final int HITS_MIN = 200;
    private static final int PURGES_MIN = 10;

    private CdnChecker() {}

    /**
     * A successful request.
     *
     * @param purged the version that the origin had before the last purge that was acknowledged when the request began
     * @param version in the response; -1 if its body is not that of the object
     */
    record Read(Duration time, String node, String object, long purged, long version, String cacheStatus) {
        boolean isOutdated() {
            return version < purged;
        }

        boolean isHit() {
            return cacheStatus.contains("; hit");
        }
    }

    static List<Finding> check(Collection<Read> reads, long acknowledgedPurges) {
        List<Read> real =
                reads.stream().filter(read -> !read.object.equals(CANARY)).toList();
        return List.of(
                Finding.of("no gateway serves a purged response", () -> {
                    Optional<Read> outdated =
                            real.stream().filter(Read::isOutdated).findFirst();
                    Finding.require(
                            outdated.isEmpty(),
                            "it was purged before, or is corrupt: %s",
                            outdated.map(Read::toString).orElse(""));
                    long hits = real.stream().filter(Read::isHit).count();
                    Finding.require(hits >= HITS_MIN, "only %d of %d reads were hits", hits, real.size());
                    Finding.require(
                            acknowledgedPurges >= PURGES_MIN, "only %d purges were acknowledged", acknowledgedPurges);
                }),
                Finding.of(
                        "a response that was not purged is detected",
                        () -> Finding.require(
                                reads.stream().anyMatch(read -> read.object.equals(CANARY) && read.isOutdated()),
                                "the canary was never outdated")));
    }
}
