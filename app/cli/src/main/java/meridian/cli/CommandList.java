package meridian.cli;

import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IHelpSectionRenderer;

/** Renders the command list of {@code meridian --help}, grouped by topic, and marks the commands of preview components. */
record CommandList(Map<HelpTopic, List<CommandEntry>> topics, Set<String> previews) implements IHelpSectionRenderer {
    private static final int INDENT = 2;
    private static final int NAME_WIDTH = 14;

    @Override
    public String render(Help help) {
        StringBuilder text = new StringBuilder();
        int width = help.commandSpec().usageMessage().width();
        topics.forEach((topic, entries) -> {
            TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(NAME_WIDTH, INDENT, Column.Overflow.SPAN),
                    new Column(width - NAME_WIDTH, 0, Column.Overflow.WRAP));
            for (CommandEntry entry : entries) {
                Help command = help.subcommands().get(entry.name());
                if (command != null) {
                    String[] description = command.commandSpec().usageMessage().description();
                    String label = previews.contains(entry.name()) ? "(preview) " : "";
                    table.addRowValues(entry.name(), label + (description.length == 0 ? "" : description[0]));
                }
            }
            if (table.rowCount() > 0) {
                text.append(help.createHeading("%n" + topic.heading() + ":%n")).append(table);
            }
        });
        return text.append("\nCommands without the label (preview) are stable.\n")
                .toString();
    }
}
