package meridian.terminal;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Machine;
import meridian.cli.Cli;
import meridian.cli.local.Installation;
import meridian.command.Screen;
import meridian.component.Component;
import picocli.CommandLine;

/** Runs commands in the test's process, and collects their output. */
public final class Terminal {
    /** Replaces the default endpoint, so that no test sends a request to a developer's cluster. */
    private static final String CLOSED_PORT = "127.0.0.1:4";

    private final List<Component<?>> components;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Map<String, String> environment = new HashMap<>();
    private String input = "";
    private Optional<Exception> failure = Optional.empty();

    public Terminal(List<Component<?>> components) {
        this.components = components;
    }

    /** @param home where Meridian is installed */
    public int execute(Path home, String... words) {
        failure = Optional.empty();
        CommandLine command = commandLine(home, words);
        CommandLine.IExecutionExceptionHandler usual = command.getExecutionExceptionHandler();
        return command.setExecutionExceptionHandler((exception, line, parsed) -> {
                    failure = Optional.of(exception);
                    return usual.handleExecutionException(exception, line, parsed);
                })
                .execute(words);
    }

    public CommandLine commandLine(Path home, String... words) {
        return Cli.commandLine(
                new Installation(home, home, home.resolve("data"), CLOSED_PORT, components),
                new Screen(new PrintWriter(out, true), new PrintWriter(err, true)),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                Machine.disk(),
                name -> Optional.ofNullable(environment.get(name)),
                words);
    }

    /** Sets an environment variable for the next commands. */
    public void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** Sets the standard input of the next commands. */
    public void type(String text) {
        input = text;
    }

    public String out() {
        return out.toString();
    }

    public String err() {
        return err.toString();
    }

    /** What the last command threw. */
    Optional<Exception> failure() {
        return failure;
    }

    public void clear() {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
    }
}
