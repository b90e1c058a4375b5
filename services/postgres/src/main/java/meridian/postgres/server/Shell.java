package meridian.postgres.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.postgres.catalog.PostgresConfig;
import meridian.server.ChildCommand;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.Sandboxes;

/**
 * Runs scripts as PostgreSQL's system user. All changes within its folder go through here, so that a node that runs as root follows no
 * link that a superuser has planted.
 */
public final class Shell {
    /** The folder as the scripts see it, in {@code $HOME}. The user has no access to its parents, so it inherits a descriptor. */
    static final String HOME = "/proc/self/fd/9";

    public static final String PATH = System.getenv().getOrDefault("PATH", "/usr/bin:/bin");

    private static final String WRAPPER = """
            exec 9<"$1"; shift
            cd /; umask 077
            exec "$@"
            """;

    /** Only root can change the user. */
    public static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final int ERROR_LINES = 3;

    private final Installation installation;
    private final Path folder;

    private final PostgresConfig config;
    private final Sandboxes sandboxes;
    private final List<Installation> others;

    /** Uses a script's standard input and output. */
    public interface Pipe<T> {
        T use(Process process) throws IOException;
    }

    public Shell(Installation installation, Path folder, PostgresConfig config, Sandboxes sandboxes) {
        this(installation, folder, config, sandboxes, List.of());
    }

    private Shell(
            Installation installation,
            Path folder,
            PostgresConfig config,
            Sandboxes sandboxes,
            List<Installation> others) {
        this.others = others;
        this.installation = installation;
        this.folder = folder;
        this.config = config;
        this.sandboxes = sandboxes;
    }

    /** Returns a shell whose scripts may also run the programs of another version. */
    Shell with(Installation other) {
        return new Shell(installation, folder, config, sandboxes, List.of(other));
    }

    /** Gives a file of the node to the user. */
    public void grant(Path file) {
        asNode("[ \"$(id -u)\" != 0 ] || chown -h \"$1\" \"$2\"", config.user(), file.toString());
    }

    Sandboxes sandboxes() {
        return sandboxes;
    }

    /** Declares what PostgreSQL's programs may access. */
    Sandbox confine(Sandbox sandbox) {
        others.forEach(
                other -> sandbox.program(other.folder().resolve("postgres").toString(), folder));
        return sandbox.program(installation.folder().resolve("postgres").toString(), folder)
                .write(folder)
                .connect(config.outboundPorts())
                .inOwnSession();
    }

    ProcessBuilder builder(String script, String... arguments) {
        ProcessBuilder builder = command(WRAPPER, folder.toString());
        // SIGQUIT is an immediate shutdown.
        builder.command()
                .addAll(ChildCommand.signalled(
                        "QUIT", Optional.of(config.user()).filter(_ -> IS_ROOT), List.of("sh", "-ec", script, "sh")));
        builder.command().addAll(List.of(arguments));
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        installation.folder() + ":" + PATH,
                        "HOME",
                        HOME,
                        "PGDATA",
                        HOME + "/data",
                        "PGUSER",
                        Roles.AGENT));
        return builder;
    }

    /** Runs a script in a sandbox, and returns its output. */
    public String run(String script, String... arguments) {
        return pipe(Shell::output, script, arguments);
    }

    /** @throws PostgresException if the script fails, or the thread is interrupted */
    public <T> T pipe(Pipe<T> pipe, String script, String... arguments) {
        ProcessBuilder builder = builder(script, arguments);
        return execute(
                () -> confine(sandboxes.create("postgres")).start(builder).process(), pipe);
    }

    /** Runs a script without a sandbox, which is faster. Use it only for programs that execute nothing from the folder, such as {@code mv}. */
    public String runUnconfined(String script, String... arguments) {
        return pipeUnconfined(Shell::output, script, arguments);
    }

    public <T> T pipeUnconfined(Pipe<T> pipe, String script, String... arguments) {
        ProcessBuilder builder = builder(script, arguments);
        builder.command().addFirst("setsid");
        return execute(builder::start, pipe);
    }

    /** As {@link #run}, with the node's own user. */
    static String asNode(String script, String... arguments) {
        return execute(command(script, arguments)::start, Shell::output);
    }

    private static ProcessBuilder command(String script, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", script, "sh");
        builder.command().addAll(List.of(arguments));
        return builder;
    }

    private static String output(Process process) throws IOException {
        process.getOutputStream().close();
        return Bytes.wrap(process.getInputStream().readAllBytes()).toUtf8();
    }

    /** On a thread of its own: the parent-death signal is tied to a thread, and pipes ignore interrupts. */
    private static <T> T execute(Callable<Process> start, Pipe<T> pipe) {
        CompletableFuture<Process> started = new CompletableFuture<>();
        Future<T> result = background(() -> {
            started.complete(start.call());
            return await(started.join(), pipe);
        });
        try {
            return PostgresException.await(result);
        } finally {
            started.thenAccept(Shell::kill);
            result.cancel(true);
        }
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .toList()
                    .forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static <T> T await(Process process, Pipe<T> pipe) throws InterruptedException {
        Future<String> errors = background(() -> errorLines(process));
        try {
            T result = pipe.use(process);
            if (process.waitFor() != 0) {
                throw new PostgresException(
                        PostgresException.await(errors) + " (exit code " + process.exitValue() + ")");
            }
            return result;
        } catch (IOException e) {
            kill(process);
            throw new PostgresException(e.getMessage() + ": " + PostgresException.await(errors), e);
        }
    }

    /** The last lines, without a server's routine messages. */
    private static String errorLines(Process process) {
        Deque<String> last = new ArrayDeque<>();
        process.errorReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.contains("LOG:  ") || line.contains("parameter \""))
                .forEach(line -> {
                    last.add(line.replaceFirst(".*?(FATAL|LOG):  ", ""));
                    if (last.size() > ERROR_LINES) {
                        last.remove();
                    }
                });
        return String.join("; ", last);
    }

    private static <T> Future<T> background(Callable<T> work) {
        return Tasks.supply(work, Tasks.onPlatformThread("postgres-tool"));
    }
}
