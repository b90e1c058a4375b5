package meridian.flow.command;

import java.util.List;
import meridian.command.ApiCommand;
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
                        CommandEntry.of("set", () -> new Put()).alias("create"),
                        ApiCommand.table(
                                "list",
                                FlowApi.LIST_CONNECTIONS,
                                "flow connection list",
                                "NAME URL",
                                each -> List.of(each.name(), each.url())),
                        ApiCommand.change(
                                "delete",
                                FlowApi.DELETE_CONNECTION,
                                "flow connection delete shop",
                                name -> "Deleted connection \"" + name + "\".")));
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
}
