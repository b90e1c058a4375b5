package meridian.cli;

import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.Spelling;
import meridian.base.Version;
import meridian.cli.local.Installation;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.server.Refusal;
import meridian.store.rocks.BrokenSnapshot;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code meridian} command. */
@Command(
        name = "meridian",
        version = "meridian " + Version.MERIDIAN,
        description = "Runs a local Meridian cluster, and manages local and remote clusters.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  meridian up                    start three nodes",
            "  meridian kv put hello world    write a key",
            "  meridian kv get hello          read it",
            "  meridian status                show the state of the nodes",
            "  meridian down                  stop them",
            "  meridian demo                  run an example shop in three regions (in a clone)"
        })
public final class Cli implements Runnable {
    @Option(names = "--verbose", description = "Show the stack trace of an error.", scope = ScopeType.INHERIT)
    private boolean verbose;

    @Spec
    private @Nullable CommandSpec spec;

    private Cli() {}

    /** Runs a command on this process's standard streams, and returns its exit code. */
    public static int execute(Installation installation, String... arguments) {
        PrintWriter out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(System.err, false, StandardCharsets.UTF_8);
        Screen screen = new Screen(out, err, Installation.calledAs(), Optional.of(System.out));
        return commandLine(installation, screen, System.in, Machine.disk(), arguments)
                .execute(arguments);
    }

    @Override
    public void run() {
        throw new ParameterException(
                Objects.requireNonNull(spec, "picocli sets it").commandLine(), "Missing command.");
    }

    /** Builds the command that the arguments name; with no arguments, all commands. */
    static CommandLine commandLine(
            Installation installation, Screen screen, InputStream input, Disk disk, String... arguments) {
        return commandLine(installation, screen, input, disk, Machine::variable, arguments);
    }

    /** As above, with the given environment variables. */
    public static CommandLine commandLine(
            Installation installation,
            Screen screen,
            InputStream input,
            Disk disk,
            Function<String, Optional<String>> environment,
            String... arguments) {
        Cli cli = new Cli();
        CommandLine root = new CommandLine(cli);
        Commands commands = new Commands(installation, screen, input, disk, environment, List.of(arguments));
        commands.addTo(root);
        return configure(root, cli, screen, commands.guesses());
    }

    private static CommandLine configure(CommandLine root, Cli cli, Screen screen, Map<String, String> guesses) {
        addHelp(root);
        root.getCommandSpec()
                .addOption(OptionSpec.builder("--version")
                        .versionHelp(true)
                        .description("Show the version.")
                        .build());
        return root.setOut(screen.out())
                .setErr(screen.err())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setParameterExceptionHandler((bad, _) -> reportError(bad, screen, guesses))
                .setExecutionExceptionHandler((error, _, _) -> explain(error, cli.verbose, screen));
    }

    private static void addHelp(CommandLine command) {
        command.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
        command.getSubcommands().values().stream().distinct().forEach(Cli::addHelp);
    }

    private static int reportError(ParameterException bad, Screen screen, Map<String, String> guesses) {
        screen.remark(String.valueOf(bad.getMessage()));
        meant(bad, guesses).ifPresent(command -> screen.remark("Did you mean ./" + command + "?"));
        screen.remark("See ./" + bad.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return ExitCode.USAGE;
    }

    /** Suggests a command for a mistyped name or a missing group: get for kv get. */
    private static Optional<String> meant(ParameterException bad, Map<String, String> guesses) {
        if (!(bad instanceof UnmatchedArgumentException unknown)
                || unknown.getUnmatched().isEmpty()) {
            return Optional.empty();
        }
        String word = unknown.getUnmatched().getFirst();
        Map<String, String> byName = new TreeMap<>();
        if (bad.getCommandLine().getParent() == null) {
            guesses.forEach((guess, command) -> byName.put(guess, "meridian " + command));
        }
        collect(bad.getCommandLine(), byName);
        return Spelling.closest(word, byName.keySet()).map(byName::get);
    }

    /** Commands closer to the root take precedence. */
    private static void collect(CommandLine command, Map<String, String> byName) {
        command.getSubcommands().forEach((word, below) -> {
            if (!below.getCommandSpec().usageMessage().hidden()) {
                byName.putIfAbsent(word, below.getCommandSpec().qualifiedName());
            }
        });
        command.getSubcommands().values().forEach(below -> collect(below, byName));
    }

    private static int explain(Exception error, boolean verbose, Screen screen) {
        boolean expected = error instanceof Failure
                || error instanceof Refusal
                || error instanceof BrokenSnapshot
                || error instanceof UncheckedIOException;
        screen.remark(expected ? String.valueOf(error.getMessage()) : "Unexpected: " + error);
        if (verbose) {
            error.printStackTrace(screen.err());
        } else if (!expected) {
            screen.remark("Run with --verbose for details.");
        }
        screen.err().flush();
        return ExitCode.FAILED;
    }
}
