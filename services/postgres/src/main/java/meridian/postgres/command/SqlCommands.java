package meridian.postgres.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.OutputFormat;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.component.ClientProtocol;
import meridian.postgres.SqlApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian sql}. */
public final class SqlCommands {
    private SqlCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                "sql",
                "Manages PostgreSQL databases.",
                () -> List.of(
                        CommandEntry.of("create", () -> new LifecycleCommands.Create()),
                        CommandEntry.of("list", () -> new ListAll()),
                        CommandEntry.of("show", () -> new Show()),
                        CommandEntry.of("shell", () -> new Psql()),
                        CommandEntry.of("logs", () -> new Logs()),
                        CommandEntry.of("set", () -> new Change()),
                        CommandEntry.of("restart", () -> new Restart()),
                        CommandEntry.of("switchover", () -> new Switchover()),
                        CommandEntry.of("backup", () -> new LifecycleCommands.BackUp()),
                        CommandEntry.of("restore", () -> new LifecycleCommands.Recover()),
                        CommandEntry.of("delete", () -> new LifecycleCommands.Delete())));
    }

    @Command(
            description = "Lists the databases.",
            footer = {"", "Examples:", "  meridian sql list"})
    private static final class ListAll extends RemoteCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.Status[] all = SqlApi.LIST.send(cluster, true);
            switch (output) {
                case json -> screen.json(all);
                case text -> new StatusText(screen).list(List.of(all));
            }
        }
    }

    @Command(
            description = "Shows a database's replicas, backups and parameters.",
            footer = {"", "Examples:", "  meridian sql show shop", "  meridian sql show shop --url"})
    private static final class Show extends DatabaseCommand {
        @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
        private OutputFormat output = OutputFormat.text;

        @Option(names = "--url", description = "Print only the connection URL.")
        private boolean url;

        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.Details details = SqlApi.SHOW.send(cluster, name);
            if (url) {
                screen.print(url(cluster, name));
            } else if (output == OutputFormat.json) {
                screen.json(details);
            } else {
                new StatusText(screen).show(details);
            }
        }
    }

    @Command(
            description = "Runs psql, logged in as the user of this command.",
            footer = {
                "",
                "Examples:",
                "  meridian sql shell shop",
                "  meridian sql shell shop --read-only -- -c 'SELECT count(*) FROM orders'"
            })
    private static final class Psql extends DatabaseCommand {
        @Option(names = "--read-only", description = "Connect to the nearest standby.")
        private boolean readOnly;

        @Parameters(index = "1..*", paramLabel = "ARGUMENT", description = "For psql, after --.")
        private List<String> arguments = new ArrayList<>();

        private int exitCode;

        @Override
        public Integer call() {
            super.call();
            return exitCode;
        }

        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.Endpoint endpoint = endpoint(cluster);
            ProcessBuilder psql = new ProcessBuilder(
                            Stream.concat(Stream.of("psql"), arguments.stream()).toList())
                    .inheritIO();
            psql.environment().put("PGDATABASE", name);
            psql.environment()
                    .putAll(LibpqVariables.of(new ClientProtocol.Target(
                            List.of(new Address(endpoint.host(), endpoint.port() + (readOnly ? 1 : 0))),
                            remote.tls().filter(_ -> endpoint.tls()),
                            remote.user()
                                    .map(user -> new ClientProtocol.Login(
                                            user,
                                            remote.token()
                                                    .or(remote::ownerSecret)
                                                    .orElse(""))))));
            // The port asks for it only if psql connects as root while access control is off.
            if (!psql.environment().containsKey("PGPASSWORD")) {
                remote.ownerSecret().ifPresent(secret -> psql.environment().put("PGPASSWORD", secret));
            }
            try {
                CompletableFuture<Process> exit = psql.start().onExit();
                // Ctrl-C cancels a query. It also reaches this process, which must keep the terminal until psql exits.
                Runtime.getRuntime().addShutdownHook(new Thread(exit::join));
                exitCode = exit.join().exitValue();
            } catch (IOException e) {
                throw new Failure(
                        "Failed to run psql. Install it, for example with `apt install postgresql-client`.", e);
            }
        }
    }

    @Command(
            description = "Prints the end of a server's log.",
            footer = {"", "Examples:", "  meridian sql logs shop --node n2"})
    private static final class Logs extends DatabaseCommand {
        @Option(names = "--node", paramLabel = "NODE", description = "The replica (default: the primary).")
        private @Nullable String node;

        @Override
        protected void run(ClusterConnection cluster) {
            Stream.of(SqlApi.LOGS.send(cluster, new SqlApi.OnNode(name, node)))
                    .map(line -> Text.printable(line.replace('\t', ' ')))
                    .forEach(screen::print);
        }
    }

    @Command(
            description = "Changes parameters, the home region or the backup schedule.",
            footer = {
                "",
                "Examples:",
                "  meridian sql set shop work_mem=16MB max_connections=200",
                "  meridian sql set shop --backup-every 6h --retention 30d"
            })
    private static final class Change extends DatabaseCommand {
        @Parameters(
                index = "1..*",
                paramLabel = "PARAMETER=VALUE",
                description = "A parameter of PostgreSQL. An empty value resets it.")
        private Map<String, String> parameters = new TreeMap<>();

        @Option(names = "--home", paramLabel = "REGION", description = "Move the primary there.")
        private @Nullable String home;

        @Option(names = "--backup-every", paramLabel = "DURATION", description = "The interval of base backups.")
        private @Nullable String interval;

        @Option(
                names = "--retention",
                paramLabel = "DURATION",
                description = "How far back it can be restored. 0d turns backups off, and deletes them.")
        private @Nullable String retention;

        private static @Nullable Long millis(@Nullable String text) {
            return text == null
                    ? null
                    : DurationConverter.parse(text)
                            .orElseThrow(() -> new Failure("'" + text + "' is not a duration such as 6h or 7d."))
                            .toMillis();
        }

        @Override
        protected void run(ClusterConnection cluster) {
            if (parameters.isEmpty() && home == null && interval == null && retention == null) {
                throw new Failure("Name a parameter or an option to set.");
            }
            Map<String, String> lowerCase = new TreeMap<>();
            parameters.forEach((key, value) -> lowerCase.put(key.toLowerCase(Locale.ROOT), value));
            SqlApi.SET.send(cluster, new SqlApi.Change(name, lowerCase, home, millis(interval), millis(retention)));
            screen.print("Updated database \"" + name + "\"."
                    + (parameters.isEmpty() ? "" : " `sql show` lists the parameters that need a restart."));
        }
    }

    @Command(
            description = "Restarts the standbys one by one, and then the primary.",
            footer = {"", "Examples:", "  meridian sql restart shop"})
    private static final class Restart extends DatabaseCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.Status before =
                    await(cluster, name, RESTART_TIMEOUT, status -> status.state() != SqlApi.State.SYNCING);
            if (before.state() != SqlApi.State.READY) {
                throw new Failure("Database \"" + name + "\" is " + StatusText.state(before) + ".");
            }
            before.members().stream()
                    .sorted(Comparator.comparing(member -> member.node().equals(before.primary())))
                    .forEach(member -> {
                        SqlApi.RESTART.send(cluster, new SqlApi.OnNode(name, member.node()));
                        await(
                                cluster,
                                name,
                                RESTART_TIMEOUT,
                                status -> status.state() == SqlApi.State.READY
                                        && status.members().stream()
                                                .anyMatch(each -> each.node().equals(member.node())
                                                        && each.starts() != member.starts()));
                        screen.print("Restarted the replica on " + member.node() + ".");
                    });
        }
    }

    @Command(
            description = "Makes a standby the primary. Its region becomes the home.",
            footer = {"", "Examples:", "  meridian sql switchover shop --to n2"})
    private static final class Switchover extends DatabaseCommand {
        @Option(
                names = "--to",
                paramLabel = "NODE",
                description = "The new primary (default: a standby, in the home region if there is one).")
        private @Nullable String node;

        @Option(
                names = "--accept-data-loss",
                description =
                        "Promote it although too many replicas are lost for a failover. Commits that it lacks are discarded.")
        private boolean force;

        @Override
        protected void run(ClusterConnection cluster) {
            if (force && node == null) {
                throw new Failure("Name the surviving replica with --to.");
            }
            long epoch = (force ? SqlApi.FORCE : SqlApi.SWITCHOVER).send(cluster, new SqlApi.OnNode(name, node));
            SqlApi.Status after =
                    await(cluster, name, RESTART_TIMEOUT, status -> status.timeline() > epoch && commits(status));
            if (node != null && !node.equals(after.primary())) {
                throw new Failure(node + " had fallen behind, so the primary is " + after.primary() + ".");
            }
            screen.print("The primary of \"" + name + "\" is " + after.primary() + ", and its home is " + after.home()
                    + ".");
        }
    }
}
