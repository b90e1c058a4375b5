package meridian.chaos.host;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import meridian.chaos.base.ChaosFailure;

/**
 * A helper process that cleans up when it is closed or this process dies, which it detects by EOF on a pipe. It has its
 * own session, so that Ctrl-C and hangups do not reach it.
 */
final class CleanupProcess implements AutoCloseable {
    private static final Duration END_MAX = Duration.ofSeconds(90);
    private static final String WAIT = "trap '' HUP INT TERM; read -r _; ";

    private final Process process;
    private final String task;

    private CleanupProcess(Process process, String task) {
        this.process = process;
        this.task = task;
    }

    /** @param script the shell script to run then, with the arguments as $1 and so on; exits with 0 on success */
    static CleanupProcess start(String script, String... arguments) {
        List<String> line = new ArrayList<>(List.of("setsid", "sh", "-c", WAIT + script, "custodian"));
        line.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(line)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.PIPE)
                    .start();
            return new CleanupProcess(process, String.join(" ", arguments));
        } catch (IOException e) {
            throw new ChaosFailure(
                    "Cannot start the cleanup process of " + String.join(" ", arguments) + ": " + e.getMessage(), e);
        }
    }

    /** Runs the cleanup now. */
    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(END_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new ChaosFailure(
                        "The cleanup process of " + task + " did not end within " + END_MAX.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw new ChaosFailure("The cleanup process of " + task + " exited with " + process.exitValue() + ": "
                        + new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
            }
        } catch (IOException e) {
            throw new ChaosFailure("The cleanup process of " + task + " cannot be triggered: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted.", e);
        }
    }
}
