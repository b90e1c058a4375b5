package meridian.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.bench.BenchFailure;

/** A process that the benchmark started, with its output in a file. */
public final class ChildProcess implements AutoCloseable {
    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(20);
    private static final int TAIL_LINES = 15;

    private final Process process;
    private final Path log;
    private final String command;

    private ChildProcess(Process process, Path log, String command) {
        this.process = process;
        this.log = log;
        this.command = command;
    }

    /**
     * @param keep which of our environment variables the process inherits
     * @param extra additional variables
     */
    public static ChildProcess start(
            List<String> command, Predicate<String> keep, Map<String, String> extra, Path log) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(keep.negate());
        builder.environment().putAll(extra);
        builder.redirectErrorStream(true).redirectOutput(log.toFile());
        try {
            return new ChildProcess(builder.start(), log, command.getFirst());
        } catch (IOException e) {
            throw new BenchFailure("Cannot start " + command.getFirst() + ": " + e.getMessage(), e);
        }
    }

    /** Runs a command to completion, and returns its output lines. */
    public static Stream<String> output(List<String> command, Duration max) {
        try {
            Path output = Files.createTempFile("bench-output", ".txt");
            try (ChildProcess process = start(command, _ -> true, Map.of(), output)) {
                process.awaitSuccess(max);
                return Files.readAllLines(output).stream();
            } finally {
                Files.delete(output);
            }
        } catch (IOException e) {
            throw new BenchFailure("Cannot read what " + command.getFirst() + " says: " + e.getMessage(), e);
        }
    }

    public long id() {
        return process.pid();
    }

    /** Waits for the process to exit successfully and in time. */
    public void awaitSuccess(Duration max) {
        try {
            if (!process.waitFor(max.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new BenchFailure(command + " did not end within " + max.toSeconds() + " s. " + lastWords());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted while waiting for " + command, e);
        }
        requireNoFailure();
    }

    /** It is still running, or exited successfully. */
    public void requireNoFailure() {
        if (!process.isAlive() && process.exitValue() != 0) {
            throw new BenchFailure(command + " exited with code " + process.exitValue() + ". " + lastWords());
        }
    }

    /** It still runs. */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw new BenchFailure(command + " exited with code " + process.exitValue() + ". " + lastWords());
        }
    }

    /** Lets it run for this long; it must not exit earlier. */
    public void requireAliveFor(Duration duration) {
        try {
            if (process.waitFor(duration.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new BenchFailure(
                        command + " exited prematurely with code " + process.exitValue() + ". " + lastWords());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted while " + command + " was running.", e);
        }
    }

    /** Signals all before it waits for any, as the members of a cluster delay each other otherwise. */
    public static void stopAll(List<ChildProcess> processes) {
        processes.forEach(child -> child.process.destroy());
        processes.forEach(ChildProcess::close);
    }

    /** Stops the process, forcibly after a timeout. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(STOP_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly().waitFor(STOP_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private String lastWords() {
        try {
            List<String> lines = Files.readAllLines(log);
            return lines.stream()
                    .skip(Math.max(0, lines.size() - TAIL_LINES))
                    .collect(Collectors.joining("\n  ", "Its last output was:\n ", ""));
        } catch (IOException e) {
            return "Its log " + log + " cannot be read: " + e.getMessage();
        }
    }
}
