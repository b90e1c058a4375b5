package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WatchdogTest {
    @Test
    void a_thread_is_reported_for_as_long_as_it_is_stuck() throws Exception {
        Semaphore proceed = new Semaphore(0);

        try (ExecutorService thread = Executors.newSingleThreadExecutor();
                Watchdog watchdog = new Watchdog(Duration.ofMillis(100))) {
            thread.execute(proceed::acquireUninterruptibly);
            watchdog.watch("cache", "commands", thread);
            while (watchdog.errors().isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            Map<String, String> whileStuck = watchdog.errors();
            proceed.release();
            thread.submit(() -> {}).get();

            assertThat(whileStuck).isEqualTo(Map.of("cache", "its thread commands is stuck"));
            assertThat(watchdog.errors()).isEmpty();
        }
    }
}
