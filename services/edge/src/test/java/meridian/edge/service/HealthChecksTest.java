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
import meridian.edge.balance.EndpointInfo;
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
    private final List<Integer> requested = new ArrayList<>();
    private final HealthChecks healthChecks = healthChecks(Runnable::run);

    HealthChecksTest() {
        members.place(CONFIG.endpoints());
    }

    private HealthChecks healthChecks(Executor executor) {
        return new HealthChecks(
                CONFIG.health().orElseThrow(), this::request, members, executor, ticker, new SeededRandomness(1));
    }

    private void request(Address address, Duration timeout) throws IOException {
        requested.add(address.port());
        if (ill.contains(address.port())) {
            throw new IOException("it has a cold");
        }
    }

    /** Repeats until all due checks have run. */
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
    void each_endpoint_is_checked_once_per_interval() {
        round();
        round();
        assertThat(requested).containsExactlyInAnyOrder(1, 2, 3, 1, 2, 3);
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
    void later_changes_need_consecutive_results() {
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
    void a_joining_endpoint_is_checked_before_it_gets_requests() {
        List<EndpointInfo> places = new ArrayList<>(CONFIG.endpoints());
        places.add(EndpointInfo.parse("127.0.0.1:4"));
        members.place(places);
        assertThat(serving()).containsExactly(1, 2, 3);
        round();
        assertThat(serving()).containsExactly(1, 2, 3, 4);
    }

    @Test
    void endpoints_that_replace_all_others_are_assumed_healthy() {
        round();
        members.place(List.of(EndpointInfo.parse("127.0.0.1:4")));
        assertThat(serving()).containsExactly(4);
        assertThat(members.isPanicking()).isFalse();
    }

    @Test
    void in_panic_mode_all_get_requests_and_it_is_logged_once() {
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
    void concurrent_checks_are_limited() {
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
