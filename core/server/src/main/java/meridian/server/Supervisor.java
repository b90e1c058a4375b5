package meridian.server;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import meridian.base.Backoff;
import meridian.base.Environment;
import meridian.server.sandbox.Child;
import meridian.server.sandbox.DelegatedProcess;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.Sandboxes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a program as a child process in a sandbox, and restarts it with back-off when it exits, stops responding or exceeds its memory limit.
 * Its standard error goes to the node's log. Where util-linux is installed the kernel kills it when the node dies; elsewhere it has to exit at the
 * end of its standard input.
 */
public final class Supervisor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(6);
    private static final long LAST_LINES_MILLIS = 200;

    /** A JVM with {@code -XX:+ExitOnOutOfMemoryError} exits with this code. */
    private static final int HEAP_EXHAUSTED_CODE = 3;

    // In polls, not in time: a node that was suspended itself must not blame its child.
    private static final int UNRESPONSIVE_POLLS = 7;
    private static final int KILL_POLLS = 60;

    /** After this many polls the back-off starts again. */
    private static final int STABLE_POLLS = 60;

    // Clients can make a child log, so its output must not displace the node's own log.
    private static final int LOG_LINES_PER_MINUTE = 200;

    /** The rest of a longer line is dropped. */
    public static final int LOG_LINE_LENGTH_MAX = 1000;

    private final Settings settings;
    private final Program program;
    private final Environment ports;
    private final Sandboxes sandboxes;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Status status = new Status(State.STARTING);
    private volatile String lastLogLine = "";
    private volatile boolean restarting;
    private int failures;
    private CompletableFuture<Boolean> logEnded = CompletableFuture.completedFuture(true);

    /**
     * @param name for the log and the threads
     * @param memoryBytesMax see {@link Sandbox#memory}
     * @param pollInterval also the shortest delay before a restart
     */
    public record Settings(String name, long memoryBytesMax, Duration pollInterval) {}

    /** The program to supervise. The supervisor's thread calls it, and is interrupted when the supervisor is closed. */
    public interface Program {
        /** Returns the command line for the next start, and declares what it may access. It may wait until the program can be started. */
        List<String> command(Sandbox sandbox) throws InterruptedException;

        /** A program that overrides this must use {@link ChildCommand} itself. */
        default ProcessBuilder builder(List<String> command) throws InterruptedException {
            return new ProcessBuilder(
                    ChildCommand.canSignal() ? ChildCommand.signalled("KILL", Optional.empty(), command) : command);
        }

        default Child start(List<String> command, Sandbox sandbox) throws IOException, InterruptedException {
            return sandbox.start(builder(command));
        }

        /** Returns when the process is ready. Its standard input and output belong to the program. */
        Instance awaitReady(Process process) throws InterruptedException, ExecutionException;

        /** Removes secrets from a line of standard error, before it is used in any way. */
        default String redact(String line) {
            return line;
        }

        /** Returns how long its remaining standard error is read after it has exited. A descendant may keep that open. */
        default Duration lastLinesTimeout() {
            return Duration.ofMillis(LAST_LINES_MILLIS);
        }

        /** Receives each line of standard error, on another thread. Returns whether it also goes to the node's log. */
        default boolean log(String line) {
            return true;
        }

        /** Called after the process has exited or was killed. Returns whether it is started again. */
        default boolean failed(Exit exit) {
            return true;
        }
    }

    /** A process that has become ready. */
    public interface Instance extends AutoCloseable {
        /** Called once per poll interval. Returns whether the process has responded since the last call. */
        boolean poll() throws InterruptedException;

        /** Lets the process shut down, if it still runs. It is killed afterwards. */
        @Override
        default void close() {}
    }

    public enum State {
        STARTING,
        READY,
        /** It does not respond, or it has exited and is not ready again yet. */
        FAILED
    }

    /** @param exit why the last process has ended, while the state is {@code FAILED} for that reason */
    public record Status(State state, Optional<Exit> exit) {
        Status(State state) {
            this(state, Optional.empty());
        }

        /** Returns an empty text unless the process has failed. */
        public ApplicationText error() {
            return exit.map(Exit::describe)
                    .orElse(ApplicationText.of(state == State.FAILED ? "its process does not respond" : ""));
        }
    }

    /**
     * Why a process has ended.
     *
     * @param message has nothing of its output
     * @param lastLogLine empty if it logged nothing, or if the supervisor ended it
     */
    public record Exit(Reason reason, String message, ApplicationText lastLogLine) {
        public enum Reason {
            /** It has exited with the code of a JVM whose heap is exhausted. */
            HEAP_EXHAUSTED,
            /** It exceeded {@link Settings#memoryBytesMax}, and was killed. */
            MEMORY_LIMIT,
            /** It has exited with another code. */
            EXITED,
            UNRESPONSIVE,
            /** It could not be started, or its {@link Program} has ended it. */
            ABORTED
        }

        Exit(Reason reason, String message) {
            this(reason, message, ApplicationText.EMPTY);
        }

        public ApplicationText describe() {
            return lastLogLine.isEmpty()
                    ? ApplicationText.of(message)
                    : lastLogLine.between(message + " (last logged: ", ")");
        }
    }

    private Supervisor(Settings settings, Program program, Environment ports, Sandboxes sandboxes) {
        this.settings = settings;
        this.program = program;
        this.ports = ports;
        this.sandboxes = sandboxes;
        // The kernel sends the parent-death signal when the thread that started the process ends.
        this.thread = Tasks.platformService(settings.name, this::run);
    }

    public static Supervisor start(Settings settings, Program program, Environment ports, Sandboxes sandboxes) {
        Supervisor supervisor = new Supervisor(settings, program, ports, sandboxes);
        supervisor.thread.start();
        return supervisor;
    }

    public Status status() {
        return status;
    }

    /** Stops the process gracefully at the next poll, and starts it again. This is not a failure. */
    public void restart() {
        restarting = true;
    }

    /** Before the owner stops the process in its own way: the exit is then no failure, and there is no restart. */
    public void expectExit() {
        closed.countDown();
    }

    private void run() {
        Backoff backoff = new Backoff(
                settings.pollInterval.multipliedBy(2), settings.pollInterval.multipliedBy(30), ports.randomness());
        try {
            Duration delay;
            do {
                Exit exit = runOnce();
                while (restarting) {
                    restarting = false;
                    exit = runOnce();
                }
                if (closed.getCount() == 0) {
                    return;
                }
                status = new Status(State.FAILED, Optional.of(exit));
                String error = exit.message();
                if (!program.failed(exit)) {
                    LOG.info("Process {} has ended: {}", settings.name, error);
                    return;
                }
                delay = backoff.pause(++failures);
                LOG.warn("Process {} failed: {}; restarting in {} ms", settings.name, error, delay.toMillis());
            } while (!closed.await(delay.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException _) {
            // The supervisor is closed.
        }
    }

    private Exit runOnce() throws InterruptedException {
        try {
            Child child = launch();
            Process process = child.process();
            try (Instance instance = program.awaitReady(process)) {
                Exit exit = monitor(process, instance);
                return violationOf(child).orElse(exit);
            } catch (ExecutionException e) {
                Exit.Reason reason =
                        process.waitFor(Duration.ofMillis(LAST_LINES_MILLIS)) ? reasonOf(process) : Exit.Reason.ABORTED;
                return violationOf(child).orElseGet(() -> withLastLogLine(reason, Tasks.messageOf(e)));
            } catch (RuntimeException e) {
                return violationOf(child).orElseThrow(() -> e);
            } finally {
                DelegatedProcess.kill(process);
                awaitLastLines();
                awaitExit(process.destroyForcibly(), Duration.ofNanos(Long.MAX_VALUE));
            }
        } catch (IOException | RuntimeException e) {
            return new Exit(Exit.Reason.ABORTED, String.valueOf(e.getMessage()));
        }
    }

    /** Ignores interrupts. {@code onExit} is no substitute: it can stall while a child of the process keeps its output open. */
    public static void awaitExit(Process process, Duration timeout) {
        try {
            process.waitFor(timeout);
        } catch (InterruptedException _) {
            awaitExit(process, timeout);
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<Exit> violationOf(Child child) {
        return child.violation()
                .map(found ->
                        new Exit(found.ofMemory() ? Exit.Reason.MEMORY_LIMIT : Exit.Reason.ABORTED, found.message()));
    }

    private Child launch() throws IOException, InterruptedException {
        Sandbox sandbox = sandboxes.create(settings.name).memory(settings.memoryBytesMax);
        Child child;
        try {
            child = program.start(program.command(sandbox), sandbox);
        } catch (IOException | InterruptedException | RuntimeException e) {
            sandbox.discard();
            throw e;
        }
        Process process = child.process();
        lastLogLine = "";
        logEnded = Tasks.run(() -> copyLog(process), Tasks.onPlatformThread(settings.name + "-log"))
                .handle((_, _) -> true);
        LOG.info("Started process {}: pid={}", settings.name, process.pid());
        return child;
    }

    private void copyLog(Process process) {
        try (BufferedReader lines = process.errorReader(StandardCharsets.UTF_8)) {
            long minuteStart = ports.ticker().nanos();
            int count = 0;
            for (String raw = readLine(lines); raw != null; raw = readLine(lines)) {
                String line = program.redact(raw);
                if (ports.ticker().since(minuteStart).toMinutes() > 0) {
                    minuteStart = ports.ticker().nanos();
                    count = 0;
                }
                if (program.log(line) && ++count <= LOG_LINES_PER_MINUTE) {
                    LOG.warn("{}: {}", settings.name, count < LOG_LINES_PER_MINUTE ? line : "(more lines are dropped)");
                }
                lastLogLine = line.startsWith("\t") ? lastLogLine : line;
                // The rest of a long line is dropped.
                String rest = raw;
                while (rest != null && rest.length() == LOG_LINE_LENGTH_MAX) {
                    rest = readLine(lines);
                }
            }
        } catch (IOException _) {
            // The process has exited.
        }
    }

    /** Returns a long line in pieces. */
    private static @Nullable String readLine(BufferedReader output) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = output.read(); next != '\n'; next = output.read()) {
            if (next < 0) {
                return line.isEmpty() ? null : line.toString();
            }
            if (line.append((char) next).length() == LOG_LINE_LENGTH_MAX) {
                break;
            }
        }
        return line.toString();
    }

    /** A child of the process may keep the stream open. */
    private void awaitLastLines() {
        logEnded.completeOnTimeout(true, program.lastLinesTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private Exit monitor(Process process, Instance instance) throws InterruptedException {
        status = new Status(State.READY);
        int silent = 0;
        for (long polls = 1; !process.waitFor(settings.pollInterval); polls++) {
            if (restarting) {
                status = new Status(State.STARTING);
                return new Exit(Exit.Reason.ABORTED, "it was restarted");
            }
            silent = instance.poll() ? 0 : silent + 1;
            status = new Status(silent < UNRESPONSIVE_POLLS ? State.READY : State.FAILED);
            failures = polls > STABLE_POLLS && silent == 0 ? 0 : failures;
            if (silent == KILL_POLLS) {
                return new Exit(Exit.Reason.UNRESPONSIVE, "its process did not respond and was killed");
            }
        }
        return withLastLogLine(reasonOf(process), "its process exited with code " + process.exitValue());
    }

    private static Exit.Reason reasonOf(Process exited) {
        return exited.exitValue() == HEAP_EXHAUSTED_CODE ? Exit.Reason.HEAP_EXHAUSTED : Exit.Reason.EXITED;
    }

    private Exit withLastLogLine(Exit.Reason reason, String message) {
        awaitLastLines();
        return new Exit(reason, message, ApplicationText.of(lastLogLine));
    }

    @Override
    public void close() {
        closed.countDown();
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
