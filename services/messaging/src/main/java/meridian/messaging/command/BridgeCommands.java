package meridian.messaging.command;

import java.util.List;
import java.util.stream.Stream;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.RemoteCommand;
import meridian.messaging.MessagingApi;
import meridian.messaging.bridge.Bridge;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian message bridge}. */
final class BridgeCommands {
    private BridgeCommands() {}

    static CommandEntry group() {
        return CommandEntry.group(
                "bridge",
                "Connects subjects and Kafka topics.",
                () -> List.of(
                        CommandEntry.of("create", () -> new Create()),
                        CommandEntry.of("list", () -> new ListAll()),
                        CommandEntry.of("delete", () -> new Delete())));
    }

    @Command(
            description = "Records a subject in a topic, or publishes a topic's new messages.",
            footer = {
                "",
                "Examples:",
                "  meridian message bridge create history --subject 'orders.>' --to-topic orders",
                "  meridian message bridge create live --subject prices.changed --from-topic prices"
            })
    private static final class Create extends RemoteCommand {
        @Parameters(paramLabel = "NAME", description = "The bridge's name.")
        private String name = "";

        @Option(
                names = "--subject",
                required = true,
                paramLabel = "SUBJECT",
                description = "With --to-topic it may have wildcards.")
        private String subject = "";

        @Option(names = "--to-topic", paramLabel = "TOPIC", description = "Record the subject's messages here.")
        private String to = "";

        @Option(names = "--from-topic", paramLabel = "TOPIC", description = "Publish this topic's messages.")
        private String from = "";

        @Override
        protected void run(ClusterConnection cluster) {
            if (to.isEmpty() == from.isEmpty()) {
                throw new Failure("Set either --to-topic or --from-topic.");
            }
            MessagingApi.CREATE_BRIDGE.send(cluster, new Bridge(name, subject, to + from, from.isEmpty(), ""));
            screen.print("Created bridge \"" + name + "\".");
        }
    }

    @Command(
            description = "Lists the bridges.",
            footer = {"", "Examples:", "  meridian message bridge list"})
    private static final class ListAll extends RemoteCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            screen.table(
                    "NAME SUBJECT DIRECTION TOPIC OWNER ERROR",
                    Stream.of(MessagingApi.BRIDGES.send(cluster, true))
                            .map(each -> List.of(
                                    each.bridge().name(),
                                    each.bridge().subject(),
                                    each.bridge().toTopic() ? "to" : "from",
                                    each.bridge().topic(),
                                    each.bridge().owner(),
                                    each.error())));
        }
    }

    @Command(
            description = "Deletes a bridge. Its topic stays.",
            footer = {"", "Examples:", "  meridian message bridge delete history"})
    private static final class Delete extends RemoteCommand {
        @Parameters(paramLabel = "NAME", description = "The bridge.")
        private String name = "";

        @Override
        protected void run(ClusterConnection cluster) {
            MessagingApi.DELETE_BRIDGE.send(cluster, name);
            screen.print("Deleted bridge \"" + name + "\".");
        }
    }
}
