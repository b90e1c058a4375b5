package meridian.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.Test;

class UnfinishedRequestsTest {
    private static final EtcdLimits USUAL = EtcdLimits.DEFAULT;
    private static final int MOST = 100;

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final List<String> ended = new ArrayList<>();
    private final UnfinishedRequests requests = new UnfinishedRequests(
            new EtcdLimits(
                    USUAL.requestBytes(),
                    USUAL.responseBytes(),
                    MOST,
                    USUAL.connections(),
                    USUAL.callsPerConnection(),
                    USUAL.streams(),
                    USUAL.watchesPerStream(),
                    USUAL.watchBatchBytes(),
                    USUAL.keepAlivesPerStream(),
                    USUAL.snapshots(),
                    USUAL.blockingThreads()),
            EtcdTimes.DEFAULT,
            ticker);

    private UnfinishedRequests.Request begin(String name, int size) {
        return requests.begin(size, () -> ended.add(name));
    }

    @Test
    void the_oldest_are_evicted_when_the_total_is_too_large() {
        begin("a", 40);
        UnfinishedRequests.Request second = begin("b", 40);
        begin("c", 20);
        assertThat(ended).isEmpty();
        second.grow(1);
        assertThat(ended).containsExactly("a");
        begin("d", 40);
        assertThat(ended).containsExactly("a", "b");
    }

    @Test
    void a_complete_request_uses_no_budget() {
        for (int i = 0; i < 10; i++) {
            UnfinishedRequests.Request request = begin("a", 30);
            request.grow(40);
            request.complete();
            request.complete();
        }
        assertThat(ended).isEmpty();
    }

    @Test
    void a_slow_request_times_out() {
        begin("a", 1);
        ticker.advance(EtcdTimes.DEFAULT.requestMax());
        begin("b", 1);
        requests.run();
        assertThat(ended).isEmpty();
        ticker.advance(Duration.ofMillis(1));
        requests.run();
        assertThat(ended).containsExactly("a");
    }
}
