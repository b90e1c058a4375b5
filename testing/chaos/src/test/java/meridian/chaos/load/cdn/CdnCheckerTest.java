package meridian.chaos.load.cdn;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import meridian.chaos.load.Finding;
import org.junit.jupiter.api.Test;

class CdnCheckerTest {
    private static final String HIT = "meridian-n1; hit; ttl=5";
    private static final CdnChecker.Read CANARY = read(CdnChecker.CANARY, 2, 1, HIT);

    private static CdnChecker.Read read(String object, long purged, long version, String cacheStatus) {
        return new CdnChecker.Read(Duration.ZERO, "n1", object, purged, version, cacheStatus);
    }

    private static String problems(String usualStatus, long purges, CdnChecker.Read... more) {
        List<CdnChecker.Read> reads = new ArrayList<>(Collections.nCopies(500, read("a", 3, 3, usualStatus)));
        reads.addAll(List.of(more));
        return CdnChecker.check(reads, purges).stream().map(Finding::problem).collect(Collectors.joining());
    }

    @Test
    void a_version_that_is_newer_than_the_last_purge_is_allowed() {
        assertThat(problems(HIT, 100, CANARY, read("a", 3, 4, HIT))).isEmpty();
    }

    @Test
    void a_purged_version_or_a_corrupt_body_fails() {
        assertThat(problems(HIT, 100, CANARY, read("a", 3, 2, HIT))).contains("it was purged before");
        assertThat(problems(HIT, 100, CANARY, read("a", 0, -1, HIT))).contains("is corrupt");
    }

    @Test
    void a_run_that_shows_nothing_fails() {
        assertThat(problems("meridian-n1; fwd=bypass", 100, CANARY)).contains("only 0 of 500 reads were hits");
        assertThat(problems(HIT, 0, CANARY)).contains("only 0 purges");
        assertThat(problems(HIT, 100)).contains("the canary was never outdated");
    }
}
