package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import meridian.base.Address;
import meridian.edge.balance.Place;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("It reads the log of the whole process.")
class HealthChecksTest {
    private static final ServiceConfig CONFIG = Services.config("""
            endpoints: ['127.0.0.1:1', '127.0.0.1:2', '127.0.0.1:3']
            health: {interval: 10s, jitter: 0, healthy-after: 2, unhealthy-after: 3, checks-max: 2, panic: 34}
            """);

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final ServiceEndpoints members = new ServiceEndpoints("api", CONFIG, ticker, new SeededRandomness(1));
    private final Set<Integer> ill = new HashSet<>();
    private final List<Integer> asked = new ArrayList<>();
    private final HealthChecks healthChecks = healthChecks(Runnable::run);

    HealthChecksTest() {
        members.place(CONFIG.endpoints());
    }

    private HealthChecks healthChecks(Executor executor) {
        return new HealthChecks(
                CONFIG.health().orElseThrow(), this::ask, members, executor, ticker, new SeededRandomness(1));
    }

    private void ask(Address address, Duration timeout) throws IOException {
        asked.add(address.port());
        if (ill.contains(address.port())) {
            throw new IOException("it has a cold");
        }
    }

    /** As often as it takes until all that is due was asked. */
    private void round() {
        for (int i = 0; i < 3; i++) {
            healthChecks.maintain(ticker.nanos());
        }
        ticker.advance(Duration.ofSeconds(10));
    }

    private List<Integer> serving() {
        return members.activeEndpoints().serving().stream()
                .map(member -> member.endpoint().place().address().port())
                .toList();
    }

    @Test
    void each_is_asked_once_in_an_interval() {
        round();
        round();
        assertThat(asked).containsExactlyInAnyOrder(1, 2, 3, 1, 2, 3);
    }

    @Test
    void the_first_bad_and_the_first_good_check_decide_at_once() {
        ill.add(2);
        round();
        assertThat(serving()).containsExactly(1, 3);
        ill.clear();
        round();
        assertThat(serving()).containsExactly(1, 2, 3);
    }

    @Test
    void later_checks_need_others_in_a_row() {
        round();
        ill.add(2);
        round();
        round();
        assertThat(serving()).containsExactly(1, 2, 3);
        round();
        assertThat(serving()).containsExactly(1, 3);
        ill.clear();
        round();
        assertThat(serving()).containsExactly(1, 3);
        round();
        assertThat(serving()).containsExactly(1, 2, 3);
    }

    @Test
    void who_joins_others_is_asked_before_it_gets_requests() {
        List<Place> places = new ArrayList<>(CONFIG.endpoints());
        places.add(Place.parse("127.0.0.1:4"));
        members.place(places);
        assertThat(serving()).containsExactly(1, 2, 3);
        round();
        assertThat(serving()).containsExactly(1, 2, 3, 4);
    }

    @Test
    void who_takes_the_place_of_all_others_is_believed_to_be_well() {
        round();
        members.place(List.of(Place.parse("127.0.0.1:4")));
        assertThat(serving()).containsExactly(4);
        assertThat(members.isPanicking()).isFalse();
    }

    @Test
    void when_too_few_are_well_all_get_requests_and_the_log_says_so_once() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(ServiceEndpoints.class);
        log.start();
        logger.addAppender(log);
        try {
            ill.addAll(List.of(1, 2));
            round();
            assertThat(serving()).containsExactly(1, 2, 3);
            ill.add(3);
            for (int i = 0; i < 5; i++) {
                round();
            }
            assertThat(serving()).containsExactly(1, 2, 3);
            assertThat(members.isPanicking()).isTrue();
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .filteredOn(event -> event.getLevel() == Level.ERROR)
                .singleElement()
                .asString()
                .contains("Only 1 of 3 endpoints of api are healthy");
    }

    @Test
    void only_so_many_are_asked_at_the_same_time() {
        List<Runnable> waiting = new ArrayList<>();
        HealthChecks slow = healthChecks(waiting::add);
        slow.maintain(ticker.nanos());
        long next = slow.maintain(ticker.nanos());
        assertThat(waiting).hasSize(2);
        assertThat(next).as("soon").isLessThan(Duration.ofSeconds(1).toNanos());
        waiting.removeFirst().run();
        slow.maintain(ticker.nanos());
        assertThat(waiting).hasSize(2);
    }
}
