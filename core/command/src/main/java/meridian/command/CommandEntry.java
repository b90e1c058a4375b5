package meridian.command;

import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;

/**
 * A named command, built lazily because building all takes longer than most of them run.
 *
 * @param command creates an object with picocli annotations, or a command line
 * @param below its subcommands
 * @param aliases other spellings, for those that users know from the peer product
 * @param guesses words that are no commands, but for which this one is suggested
 */
public record CommandEntry(
        String name,
        Supplier<Object> command,
        Supplier<List<CommandEntry>> below,
        List<String> aliases,
        List<String> guesses) {
    public CommandEntry(String name, Supplier<Object> command, Supplier<List<CommandEntry>> below) {
        this(name, command, below, List.of(), List.of());
    }

    public static CommandEntry of(String name, Supplier<Object> command) {
        return new CommandEntry(name, command, List::of);
    }

    public CommandEntry alias(String... others) {
        return new CommandEntry(name, command, below, List.of(others), guesses);
    }

    public CommandEntry suggestedFor(String... words) {
        return new CommandEntry(name, command, below, aliases, List.of(words));
    }

    public boolean isCalled(String word) {
        return name.equals(word) || aliases.contains(word);
    }

    /** A command that only groups others. */
    public static CommandEntry group(String name, String description, Supplier<List<CommandEntry>> below) {
        return new CommandEntry(name, () -> Group.of(description), below);
    }

    /** Builds the command without its subcommands. */
    public CommandLine build(CommandContext context) {
        Object built = ScopedValue.where(BaseCommand.CONTEXT, context).call(command::get);
        return (built instanceof CommandLine line ? line : new CommandLine(built)).setCommandName(name);
    }
}
