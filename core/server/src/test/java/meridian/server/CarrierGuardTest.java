package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import jdk.management.VirtualThreadSchedulerMXBean;
import meridian.base.Poll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
class CarrierGuardTest {
    private final VirtualThreadSchedulerMXBean scheduler =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final Semaphore pinned = new Semaphore(0);

    /** The JVM calls it from native code, which pins the calling thread. */
    private final class BlockedLoader extends ClassLoader {
        @Override
        public Class<?> loadClass(String name) {
            pinned.release();
            released.join();
            return String.class;
        }
    }

    /** The queued threads occupy the first carriers that are added. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    @Timeout(90)
    void a_virtual_thread_runs_although_all_carriers_wait_for_it_while_loading_classes(int queued) throws Exception {
        int carriers = scheduler.getParallelism();
        CarrierGuard.start();
        try {
            IntStream.range(0, carriers + queued)
                    .forEach(_ -> Tasks.supply(() -> Class.forName("java.lang.String", false, new BlockedLoader())));
            pinned.acquire(carriers);

            assertThat(Tasks.supply(() -> released.complete(true))).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            released.complete(true);
        }
        assertThat(Poll.until(Duration.ofSeconds(30), () -> scheduler.getParallelism() == carriers))
                .isTrue();
    }
}
