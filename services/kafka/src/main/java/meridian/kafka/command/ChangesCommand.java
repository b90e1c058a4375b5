package meridian.kafka.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import meridian.server.Json;
import meridian.spaces.Spaces;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages change feeds: topics that receive every change of a key prefix. */
public abstract class ChangesCommand extends ClusterCommand implements Runnable {
    // Operations of the nodes.
    public static final String CREATE = "create-change-feed";
    public static final String DELETE = "delete-change-feed";
    public static final String LIST = "list-change-feeds";

    final ObjectNode request(String topic) {
        return Json.object().put("topic", topic).put("space", remote.space().orElse(Spaces.DEFAULT));
    }

    @Command(
            description = "Sends every change of a key prefix to a topic, in order and exactly once.",
            footer = {
                "",
                "It starts with the existing keys. The message key is the key; a message without a value means that it was",
                "deleted. Create the topic first if it needs custom settings.",
                "",
                "Examples:",
                "  meridian kafka changes create orders-changes --from-keys orders/",
                "  meridian kafka changes create stock --from-keys stock/ --space shop"
            })
    static final class Create extends ChangesCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
        private String topic = "";

        @Option(names = "--from-keys", required = true, paramLabel = "PREFIX", description = "The key prefix.")
        private String prefix = "";

        @Override
        public void run() {
            remote.with(session -> session.run(CREATE, request(topic).put("prefix", prefix)));
            screen.remark(topic + " gets each change of the keys that begin with " + prefix + ".");
        }
    }

    @Command(
            description = "Lists change feeds with their key prefixes.",
            footer = {"", "Examples:", "  meridian kafka changes list"})
    static final class ListChanges extends ChangesCommand {
        @Override
        public void run() {
            List<List<String>> rows = new ArrayList<>(List.of(List.of("TOPIC", "KEYS", "SPACE")));
            remote.with(session -> session.run(LIST, Json.object()))
                    .path("feeds")
                    .forEach(each -> rows.add(List.of(
                            each.path("topic").asText(),
                            each.path("prefix").asText(),
                            each.path("space").asText())));
            screen.table(rows);
        }
    }

    @Command(
            description = "Stops a change feed. The topic is kept.",
            footer = {"", "Examples:", "  meridian kafka changes delete orders-changes"})
    static final class Delete extends ChangesCommand {
        @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
        private String topic = "";

        @Override
        public void run() {
            if (!remote.with(session -> session.run(DELETE, request(topic)))
                    .path("deleted")
                    .asBoolean()) {
                throw new Failure("No changes are sent to " + topic + ". See ./meridian kafka changes list");
            }
            screen.remark(topic + " gets no more changes.");
        }
    }
}
