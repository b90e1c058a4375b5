package meridian.flow.command;

import java.util.List;
import java.util.stream.Stream;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.flow.FlowApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian flow connection}. */
final class ConnectionCommands {
    private ConnectionCommands() {}

    static CommandEntry group() {
        return CommandEntry.group(
                "connection",
                "Manages the databases and HTTP APIs that pipelines use.",
                () -> List.of(
                        CommandEntry.of("set", () -> new Put()),
                        CommandEntry.of("list", () -> new ListAll()),
                        CommandEntry.of("delete", () -> new Delete())));
    }

    @Command(
            description = "Creates or changes a connection.",
            footer = {
                "",
                "The secret is read from MERIDIAN_NEW_PASSWORD or a prompt.",
                "",
                "Examples:",
                "  meridian flow connection set shop postgres://flow@db/shop",
                "  meridian flow connection set crm https://crm.example/api --header X-Api-Key"
            })
    private static final class Put extends FlowCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Its name in pipeline files.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "URL",
                description = "A postgres, mysql, mariadb, http or https URL, without a password.")
        private String url = "";

        @Option(names = "--header", paramLabel = "NAME", description = "The HTTP header whose value is the secret.")
        private String header = "";

        @Override
        protected void run(ClusterConnection cluster) {
            String secret = url.startsWith("http") && header.isEmpty()
                    ? ""
                    : context.passwords().fresh("connection " + name);
            send(cluster, FlowApi.SET_CONNECTION, new FlowApi.NamedConnection(name, url, secret, header));
            screen.print("Saved connection \"" + name + "\".");
        }
    }

    @Command(
            description = "Lists the connections, without their secrets.",
            footer = {"", "Examples:", "  meridian flow connection list"})
    private static final class ListAll extends FlowCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            screen.table(
                    "NAME URL",
                    Stream.of(send(cluster, FlowApi.LIST_CONNECTIONS, true))
                            .map(each -> List.of(each.name(), each.url())));
        }
    }

    @Command(
            description = "Deletes a connection that no pipeline uses.",
            footer = {"", "Examples:", "  meridian flow connection delete shop"})
    private static final class Delete extends FlowCommand {
        @Parameters(paramLabel = "NAME", description = "The connection.")
        private String name = "";

        @Override
        protected void run(ClusterConnection cluster) {
            send(cluster, FlowApi.DELETE_CONNECTION, name);
            screen.print("Deleted connection \"" + name + "\".");
        }
    }
}
