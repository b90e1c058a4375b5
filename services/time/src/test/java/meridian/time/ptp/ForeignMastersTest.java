package meridian.time.ptp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ForeignMastersTest {
    private static final long SECOND = 1_000_000_000L;

    private final ForeignMasters foreigners = new ForeignMasters(3);

    private static Announce announce(long clock, int steps, int flags) {
        Header header = new Header(Header.ANNOUNCE, 0, flags, 0, new PortIdentity(clock, 1), 1, 1);
        return new Announce(header, 37, 128, new ClockQuality(6, 0x21, 0), 128, clock, steps, 0x50);
    }

    @Test
    void a_master_qualifies_after_two_announcements() {
        foreigners.receive(announce(1, 0, 0), 0);
        assertThat(foreigners.best(0)).isEmpty();
        foreigners.receive(announce(1, 0, 0), 2 * SECOND);
        assertThat(foreigners.best(2 * SECOND)).contains(announce(1, 0, 0));
    }

    @Test
    void a_master_that_announces_too_rarely_does_not_qualify() {
        foreigners.receive(announce(1, 0, 0), 0);
        foreigners.receive(announce(1, 0, 0), 9 * SECOND);
        assertThat(foreigners.best(9 * SECOND)).isEmpty();
    }

    @Test
    void a_silent_master_expires_after_three_intervals() {
        foreigners.receive(announce(1, 0, 0), 0);
        foreigners.receive(announce(1, 0, 0), 2 * SECOND);
        assertThat(foreigners.best(8 * SECOND)).isPresent();
        assertThat(foreigners.best(8 * SECOND + 1)).isEmpty();
    }

    @Test
    void the_best_master_is_selected() {
        for (int i = 0; i < 2; i++) {
            foreigners.receive(announce(7, 0, 0), 0);
            foreigners.receive(announce(5, 0, 0), 0);
            foreigners.receive(announce(6, 0, 0), 0);
        }
        assertThat(foreigners.best(0)).contains(announce(5, 0, 0));
    }

    @Test
    void looping_and_alternate_master_announcements_are_ignored() {
        for (int i = 0; i < 2; i++) {
            foreigners.receive(announce(1, 255, 0), 0);
            foreigners.receive(announce(2, 0, Header.ALTERNATE), 0);
        }
        assertThat(foreigners.best(0)).isEmpty();
    }

    @Test
    void the_most_recently_announced_masters_are_kept() {
        for (int i = 0; i < 2; i++) {
            foreigners.receive(announce(1, 0, 0), 0);
            foreigners.receive(announce(2, 0, 0), 1);
        }
        for (int i = 0; i < ForeignMasters.MOST - 1; i++) {
            foreigners.receive(announce(100 + i, 0, 0), 2 + i);
        }
        assertThat(foreigners.best(20)).contains(announce(2, 0, 0));
    }
}
