package meridian.time.ntp;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import meridian.time.Exchange;
import meridian.time.Leap;
import meridian.time.TimeConfig;
import org.junit.jupiter.api.Test;

class PollIntervalTest {
    private static final Duration LEAST = Duration.ofSeconds(64);
    private static final Duration MOST = Duration.ofSeconds(256);
    private static final Reply RESPONSE =
            new Reply.Response(new Exchange(0, 0, 0, 0, 0, new Exchange.Upstream(1, Leap.NONE, 0, 0, -20, 0)), false);

    private final PollInterval pace = new PollInterval(new TimeConfig.Polling(LEAST, MOST, Duration.ofSeconds(1)));

    @Test
    void the_interval_grows_after_the_initial_burst() {
        for (int i = 1; i < PollInterval.BURST; i++) {
            assertThat(pace.pause()).isEqualTo(PollInterval.BURST_PAUSE);
            pace.received(RESPONSE);
        }
        assertThat(pace.pause()).isEqualTo(LEAST);
        receive(RESPONSE, 8 - PollInterval.BURST + 1);
        assertThat(pace.pause()).isEqualTo(Duration.ofSeconds(128));
        receive(RESPONSE, 8);
        assertThat(pace.pause()).isEqualTo(MOST);
        receive(RESPONSE, 100);
        assertThat(pace.pause()).isEqualTo(MOST);
    }

    @Test
    void an_unreachable_server_is_polled_with_backoff() {
        for (int seconds = 4; seconds < LEAST.toSeconds(); seconds *= 2) {
            pace.received(new Reply.Silence());
            assertThat(pace.pause()).isEqualTo(Duration.ofSeconds(seconds));
        }
        receive(new Reply.Silence(), 1_000);
        assertThat(pace.pause()).isEqualTo(LEAST);
        pace.received(RESPONSE);
        assertThat(pace.pause()).as("and then it begins with a few in a row").isEqualTo(PollInterval.BURST_PAUSE);
    }

    @Test
    void a_rate_kiss_slows_the_polling() {
        pace.received(new Reply.Kiss("RATE"));
        assertThat(pace.pause()).isEqualTo(LEAST.multipliedBy(2));
        receive(new Reply.Kiss("RATE"), 3);
        assertThat(pace.pause()).as("also fewer than we were told to ask").isEqualTo(LEAST.multipliedBy(16));
        pace.expedite();
        assertThat(pace.poll()).isEqualTo(LEAST.multipliedBy(16));
        receive(new Reply.Kiss("RATE"), 100);
        assertThat(pace.pause()).isEqualTo(Duration.ofHours(36));
        assertThat(pace.isOver()).isFalse();
    }

    @Test
    void a_denial_stops_the_polling() {
        pace.received(new Reply.Kiss("INIT"));
        assertThat(pace.isOver()).isFalse();
        pace.received(new Reply.Kiss("DENY"));
        assertThat(pace.isOver()).isTrue();
    }

    @Test
    void a_new_server_has_no_rate_limit() {
        receive(new Reply.Kiss("RATE"), 3);
        pace.received(new Reply.Kiss("DENY"));
        pace.reset();
        assertThat(pace.isOver()).isFalse();
        assertThat(pace.pause()).isEqualTo(PollInterval.BURST_PAUSE);
        assertThat(pace.poll()).isEqualTo(LEAST);
        receive(new Reply.Silence(), 2);
        pace.reset();
        assertThat(pace.pause()).as("where none answers").isEqualTo(PollInterval.BURST_PAUSE.multipliedBy(4));
    }

    @Test
    void lost_synchronisation_restarts_the_polling() {
        receive(RESPONSE, 100);
        pace.expedite();
        assertThat(pace.pause()).isEqualTo(PollInterval.BURST_PAUSE);
        assertThat(pace.poll()).isEqualTo(LEAST);
    }

    private void receive(Reply reply, int times) {
        for (int i = 0; i < times; i++) {
            pace.received(reply);
        }
    }
}
