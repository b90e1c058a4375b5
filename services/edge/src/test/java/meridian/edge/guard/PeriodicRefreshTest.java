package meridian.edge.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import meridian.base.Bytes;
import meridian.testkit.SimulatedTicker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeriodicRefreshTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedTicker ticker = new SimulatedTicker();
    private final AtomicReference<String> source = new AtomicReference<>("1");
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicInteger changes = new AtomicInteger();
    private final PeriodicRefresh<Integer> number = new PeriodicRefresh<>(
            "The number",
            this::read,
            text -> Integer.valueOf(Bytes.wrap(text).toUtf8()),
            changes::incrementAndGet,
            Duration.ofDays(1),
            MINUTE,
            ticker);

    private byte[] read() throws IOException {
        reads.incrementAndGet();
        if (source.get().isEmpty()) {
            throw new IOException("there is nothing");
        }
        return Bytes.utf8(source.get()).array();
    }

    @AfterEach
    void close() {
        number.close();
    }

    private void again() throws Exception {
        number.again().get(30, TimeUnit.SECONDS);
    }

    @Test
    void the_last_value_stays_until_a_reload_succeeds() throws Exception {
        number.startNow();
        for (String worse : new String[] {"", "one"}) {
            source.set(worse);
            ticker.advance(MINUTE);
            again();
            assertThat(number.latest()).contains(1);
        }
        source.set("2");
        ticker.advance(MINUTE);
        again();
        assertThat(number.latest()).contains(2);
        assertThat(changes).hasValue(2);
    }

    @Test
    void reloads_are_rate_limited() throws Exception {
        number.startNow();
        again();
        ticker.advance(MINUTE.minusNanos(1));
        again();
        assertThat(reads).hasValue(1);
    }

    @Test
    void an_error_at_startup_is_reported() {
        source.set("one");
        assertThatThrownBy(number::startNow).isInstanceOf(IllegalArgumentException.class);
        source.set("");
        assertThatThrownBy(number::startNow).hasMessageContaining("The number cannot be read: ");
    }
}
