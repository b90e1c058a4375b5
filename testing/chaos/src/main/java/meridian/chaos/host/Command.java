package meridian.chaos.host;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;

/**
 * A system command that runs to completion.
 *
 * @param input its standard input
 * @param max its timeout
 */
public record Command(List<String> line, String input, Duration max) {
    private static final Duration MAX_DEFAULT = Duration.ofSeconds(30);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(50);
    private static final Ticker TICKER = Machine.ticker();

    public Command {
        line = List.copyOf(line);
    }

    public static Command of(String... line) {
        return new Command(List.of(line), "", MAX_DEFAULT);
    }

    /** The command with a prefix that enters another environment. */
    Command within(List<String> prefix) {
        List<String> whole = new ArrayList<>(prefix);
        whole.addAll(line);
        return new Command(whole, input, max);
    }

    Command withInput(String text) {
        return new Command(line, text, max);
    }

    /** Returns its output. Throws unless it succeeded. */
    public String run() {
        return attempt().orThrow();
    }

    /** Retries, for commands that succeed only once a resource has been released. */
    void runUntilItWorks(Duration timeout) {
        long begin = TICKER.nanos();
        Result result = attempt();
        while (result.code() != 0 && TICKER.since(begin).compareTo(timeout) < 0) {
            Threads.sleep(BETWEEN_ATTEMPTS);
            result = attempt();
        }
        result.orThrow();
    }

    public Result attempt() {
        Process process = start();
        CompletableFuture<String> output =
                CompletableFuture.supplyAsync(() -> everything(process), Thread::startVirtualThread);
        write(process);
        try {
            if (!process.waitFor(max.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new ChaosFailure(this + " did not end within " + max.toMillis() + " ms");
            }
            return new Result(this, process.exitValue(), output.get(max.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new ChaosFailure("Interrupted during " + this, e);
        } catch (ExecutionException | TimeoutException e) {
            throw new ChaosFailure("What " + this + " says cannot be read: " + e, e);
        }
    }

    private Process start() {
        try {
            return new ProcessBuilder(line).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new ChaosFailure("Cannot run " + this + ": " + e.getMessage(), e);
        }
    }

    private void write(Process process) {
        try (OutputStream stream = process.getOutputStream()) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // It exited before reading its input, and its exit code says why.
        }
    }

    private static String everything(Process process) {
        try {
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return "(" + e.getMessage() + ")";
        }
    }

    @Override
    public String toString() {
        return "`" + String.join(" ", line) + "`";
    }

    /** Its exit code and output. */
    public record Result(Command command, int code, String output) {
        String orThrow() {
            if (code != 0) {
                throw new ChaosFailure(command + " exited with " + code + ": " + output
                        + (command.input().isEmpty() ? "" : "\nIt had read:\n" + command.input()));
            }
            return output;
        }
    }
}
