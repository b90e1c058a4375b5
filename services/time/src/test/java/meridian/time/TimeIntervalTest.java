package meridian.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TimeIntervalTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long PPM_50 = 50_000;

    @Test
    void the_interval_grows_by_the_maximum_drift() {
        TimeInterval later = new TimeInterval(0, 100, 200).at(SECOND);
        assertThat(later).isEqualTo(new TimeInterval(SECOND, 100 + SECOND - PPM_50, 200 + SECOND + PPM_50));
    }

    @Test
    void intersection_narrows_an_interval() {
        TimeInterval early = new TimeInterval(0, 0, 1_000_000);
        TimeInterval late = new TimeInterval(SECOND, SECOND + 900_000, SECOND + 5_000_000);
        TimeInterval both = early.meet(late).orElseThrow();
        assertThat(both).isEqualTo(new TimeInterval(SECOND, SECOND + 900_000, SECOND + 1_000_000 + PPM_50));
        assertThat(late.meet(early)).contains(both);
    }

    @Test
    void contradicting_intervals_do_not_intersect() {
        assertThat(new TimeInterval(0, 0, 10).meet(new TimeInterval(0, 11, 20))).isEmpty();
        assertThat(new TimeInterval(0, 0, 10).meet(new TimeInterval(0, 10, 20))).contains(new TimeInterval(0, 10, 10));
    }

    @Test
    void an_exchange_bounds_the_time_by_causality() {
        Exchange.Upstream exact = new Exchange.Upstream(1, Leap.NONE, 0, 0, -30, 0);
        TimeInterval span = new Exchange(1_000, 50_000, 50_200, 3_000, 0, exact).span();
        assertThat(span.tick()).isEqualTo(3_000);
        assertThat(span.earliest()).as("the answer had left").isBetween(50_200L - 10, 50_200L);
        assertThat(span.latest()).as("the question had not arrived").isBetween(52_000L, 52_000L + 10);
    }

    @Test
    void the_servers_own_error_widens_the_interval() {
        Exchange.Upstream vague = new Exchange.Upstream(2, Leap.NONE, 600, 400, -30, 0);
        TimeInterval span = new Exchange(1_000, 50_000, 50_200, 3_000, 50, vague).span();
        assertThat(span.width()).isBetween(1_800L + 2 * (700 + 50), 1_800L + 2 * (700 + 50) + 10);
    }
}
