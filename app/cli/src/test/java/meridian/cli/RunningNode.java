package meridian.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.cli.local.LocalNode;
import meridian.node.NodeProcess;

/** A node that runs within the test. */
public record RunningNode(NodeProcess process, CompletableFuture<Integer> result) implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
    private static final Duration STOP_MAX = Duration.ofMinutes(2);

    /** Returns when it answers; the test's own time limit interrupts it. */
    public static RunningNode start(LocalNode node) {
        CompletableFuture<NodeProcess> process = new CompletableFuture<>();
        CompletableFuture<Integer> result = new CompletableFuture<>();
        Thread.ofPlatform().start(() -> {
            // It belongs to the thread that runs it.
            process.complete(new NodeProcess(node.config(), System.err, false));
            result.complete(process.join().run(node.file()));
        });
        RunningNode running = new RunningNode(process.join(), result);
        while (!node.isHealthy(ANSWER_MAX)) {
            if (Thread.currentThread().isInterrupted() || result.isDone()) {
                running.close();
                throw new AssertionError(node.id() + " did not become ready");
            }
        }
        return running;
    }

    @Override
    public void close() {
        process.stop();
        // Not interruptible: a test that has run out of time still waits for its node.
        assertThat(result.orTimeout(STOP_MAX.toSeconds(), TimeUnit.SECONDS).join())
                .isZero();
    }
}
