package meridian.console;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.util.List;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.NodeReport;
import meridian.component.RunningComponent;
import meridian.console.command.UiCommand;
import meridian.server.Refusal;
import meridian.server.config.Fields;

/** Web console for the whole cluster, served on each node's admin port. */
public final class ConsoleComponent implements Component<ConsoleConfig> {
    @Override
    public String name() {
        return "console";
    }

    @Override
    public String meaning() {
        return "A web page about the whole cluster, on the port of `metrics.listen`.";
    }

    @Override
    public ConsoleConfig configure(Fields section) {
        return ConsoleConfig.read(section);
    }

    @Override
    public RunningComponent start(ConsoleConfig config, NodeContext node) {
        if (config.enabled()) {
            return Console.start(config, node);
        }
        node.api().forAllUsers().local(NodeReport.OF_CLUSTER, (_, _) -> {
            throw new Refusal(
                    NOT_FOUND,
                    "The cluster-wide status requires console.enabled. Query each node: meridian status --config FILE");
        });
        return () -> {};
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(CommandEntry.of("ui", () -> new UiCommand()));
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.CLUSTER;
    }
}
