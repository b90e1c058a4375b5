import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jacoco.agent.rt.RT;

/**
 * A Java agent that saves JaCoCo's data periodically. JaCoCo itself saves it in a shutdown hook, which does not run in a
 * node's child processes: they halt or are killed. The lines of their last interval are lost.
 */
public final class PeriodicDump {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private PeriodicDump() {}

    public static void premain(String folder) {
        Path file = Path.of(folder, UUID.randomUUID() + ".exec");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> save(file)));
        Thread.ofPlatform().name("coverage").daemon().start(() -> {
            while (save(file)) {
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        });
    }

    private static synchronized boolean save(Path file) {
        try {
            Path next = Files.write(Path.of(file + ".new"), RT.getAgent().getExecutionData(false));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            System.err.println("Failed to save the coverage of this process: " + e);
            return false;
        }
    }
}
