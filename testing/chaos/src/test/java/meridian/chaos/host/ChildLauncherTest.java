package meridian.chaos.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.testkit.Await;
import org.junit.jupiter.api.Test;

class ChildLauncherTest {
    private static final String THREAD = "short-lived";

    @Test
    void a_process_outlives_the_thread_that_requested_it() {
        CompletableFuture<Programs.Running> started = new CompletableFuture<>();
        Thread.ofPlatform().name(THREAD).start(() -> started.complete(Programs.start(List.of("cat"))));
        try (Programs.Running cat = started.join()) {
            Await.until(
                    "the thread has ended", Programs.TIMEOUT, () -> !threads().contains(THREAD));
            cat.report("still here");
            assertThat(cat.receive()).isEqualTo("still here");
        }
    }

    private static List<String> threads() {
        try (Stream<Path> tasks = Files.list(Path.of("/proc/self/task"))) {
            return tasks.map(task -> task.resolve("comm"))
                    .map(ChildLauncherTest::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Threads may exit during the iteration. */
    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
