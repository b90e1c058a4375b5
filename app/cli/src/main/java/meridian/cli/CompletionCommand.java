package meridian.cli;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.command.BaseCommand;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

@Command(
        description = "Prints a shell completion script.",
        footer = {
            "",
            "Examples:",
            "  source <(./meridian completion)          bash; in zsh after: autoload -U bashcompinit && bashcompinit",
            "  ./meridian completion fish | source"
        })
final class CompletionCommand extends BaseCommand implements Runnable {
    /** Tests whether the words typed so far, without options, name a command. */
    private static final String FISH = """
            function __meridian_at
                set -l words (string match -v -- '-*' (commandline -opc)[2..-1])
                test "$words" = "$argv"
            end
            function __meridian_within
                set -l words (string match -v -- '-*' (commandline -opc)[2..-1])
                string match -q -- "$argv *" "$words "
            end
            complete -c meridian -f
            """;

    enum Shell {
        bash,
        fish
    }

    @Parameters(
            arity = "0..1",
            paramLabel = "SHELL",
            defaultValue = "bash",
            description = "bash or fish (default: ${DEFAULT-VALUE}).")
    private Shell shell = Shell.bash;

    private final Supplier<CommandLine> everything;

    CompletionCommand(Supplier<CommandLine> everything) {
        this.everything = everything;
    }

    @Override
    public void run() {
        CommandLine root = everything.get();
        screen.print(
                switch (shell) {
                    case bash -> AutoComplete.bash(root.getCommandName(), root);
                    case fish -> FISH + String.join("\n", fish(root, "").toList());
                });
    }

    /** @param path the words that lead to the command, without the first */
    private static Stream<String> fish(CommandLine command, String path) {
        List<CommandLine> below = command.getSubcommands().values().stream()
                .distinct()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .toList();
        Stream<String> words = below.stream()
                .map(each -> "complete -c meridian -n '__meridian_at " + path + "' -a " + each.getCommandName()
                        + meaning(each.getCommandSpec().usageMessage().description()));
        CommandSpec spec = command.getCommandSpec();
        Stream<String> options = below.isEmpty()
                ? spec.options().stream()
                        .filter(option -> !option.hidden())
                        .map(option -> "complete -c meridian -n '__meridian_within " + path + "' -l "
                                + option.longestName().substring(2) + (takesValue(option) ? " -r -F" : "")
                                + meaning(option.description()))
                : Stream.empty();
        return Stream.concat(
                Stream.concat(words, options),
                below.stream().flatMap(each -> fish(each, (path + " " + each.getCommandName()).strip())));
    }

    private static boolean takesValue(OptionSpec option) {
        return option.arity().max() > 0;
    }

    private static String meaning(String[] description) {
        return description.length == 0
                ? ""
                : " -d '" + description[0].replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
