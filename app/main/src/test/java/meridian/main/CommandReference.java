package meridian.main;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the help of all commands as one page. */
final class CommandReference {
    /** An option that this many commands share is described once, at the top. */
    private static final int COMMON = 60;

    private final List<CommandSpec> commands;
    private final Map<String, Long> uses;

    CommandReference(CommandLine root) {
        commands = MainTest.commands(root).stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .toList();
        uses = commands.stream()
                .flatMap(CommandReference::arguments)
                .filter(ArgSpec::isOption)
                .collect(groupingBy(CommandReference::row, TreeMap::new, counting()));
    }

    String markdown() {
        return """
                # Commands

                This page is generated from the output of `--help`. [The command line](../guides/command-line.md) explains how a \
                command finds its cluster.

                ## Common options

                Most commands that connect to a cluster take these options.

                """
                + table(uses.keySet().stream().filter(this::isCommon))
                + commands.stream().map(this::section).collect(joining());
    }

    private String section(CommandSpec command) {
        String name = command.qualifiedName();
        boolean isTop = command.parent().parent() == null;
        StringBuilder text = new StringBuilder("\n%s %s\n\n".formatted(isTop ? "##" : "###", name));
        text.append(prose(command.usageMessage().description())).append('\n');
        if (command.aliases().length > 0) {
            text.append("\nOther names: `%s`.\n".formatted(String.join("`, `", command.aliases())));
        }
        String own = table(arguments(command).map(CommandReference::row).filter(row -> !isCommon(row)));
        if (!own.isEmpty()) {
            text.append('\n').append(own);
        }
        String footer = String.join("\n", command.usageMessage().footer()).strip();
        if (!footer.isEmpty()) {
            text.append("\n```text\n").append(footer.formatted()).append("\n```\n");
        }
        return text.toString();
    }

    private boolean isCommon(String row) {
        return uses.getOrDefault(row, 0L) >= COMMON;
    }

    private static Stream<ArgSpec> arguments(CommandSpec command) {
        return Stream.<ArgSpec>concat(command.positionalParameters().stream(), command.options().stream())
                .filter(argument -> !argument.hidden());
    }

    private static String table(Stream<String> rows) {
        String body = rows.collect(joining());
        return body.isEmpty() ? "" : "| argument | meaning |\n|---|---|\n" + body;
    }

    private static String row(ArgSpec argument) {
        String name = argument.paramLabel() + (argument.isMultiValue() ? "…" : "");
        if (argument instanceof OptionSpec option) {
            String names = String.join(", ", option.names()).replace("--", option.negatable() ? "--[no-]" : "--");
            name = option.arity().max() == 0 ? names : names + " " + name;
        }
        return "| `%s` | %s |\n".formatted(name, prose(argument.description()).replace("|", "\\|"));
    }

    private static String prose(String[] lines) {
        return String.join(" ", lines).formatted().replace('\n', ' ');
    }
}
