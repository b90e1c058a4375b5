package meridian.cli;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import meridian.server.Tasks;

/** Reports a step of a long task that takes too long. It has its own thread, so it also works if the task has deadlocked. */
final class StepTimeout {
    private final BlockingQueue<String> steps = new LinkedBlockingQueue<>();
    private final Duration timeout;

    /** @param onTimeout gets the name of the step, and is called at most once */
    StepTimeout(Duration timeout, Consumer<String> onTimeout) {
        this.timeout = timeout;
        Tasks.threads("step-timeout").newThread(() -> watch(onTimeout)).start();
    }

    /** Ends the current step, and starts the time of the next. */
    void begin(String step) {
        steps.add(step);
    }

    private void watch(Consumer<String> onTimeout) {
        try {
            String current = "";
            for (String next = steps.take(); next != null; next = steps.poll(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                current = next;
            }
            onTimeout.accept(current);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
