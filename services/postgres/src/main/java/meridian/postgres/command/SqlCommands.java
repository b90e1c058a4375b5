package meridian.postgres.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.api.ResourceCommands;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.Waiting;
import meridian.component.ClientProtocol;
import meridian.postgres.DatabaseKind;
import meridian.postgres.SqlApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian sql}. */
public final class SqlCommands {
    private SqlCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                        "sql",
                        "Manages PostgreSQL databases.",
                        () -> new ResourceCommands<>(DatabaseKind.KIND, "sql", "shop")
                                .table((items, screen) -> new StatusText(screen)
                                        .list(items.stream()
                                                .map(item -> item.observed().status())
                                                .toList()))
                                .details((item, screen) -> new StatusText(screen).show(item))
                                .created((item, screen, cluster, remote) ->
                                        screen.print(DatabaseCommand.url(cluster, remote, item.name())))
                                .spelling("parameters", "PARAMETER=VALUE")
                                .help("It prints the connection URL.")
                                .examples("create", "--home eu --survive region")
                                .examples(
                                        "set",
                                        "work_mem=16MB max_connections=200",
                                        "work_mem=",
                                        "--backup-every 6h --retention 30d")
                                .with(
                                        CommandEntry.of("url", () -> new Url()),
                                        CommandEntry.of("shell", () -> new Psql()),
                                        ApiCommand.lines("logs", SqlApi.LOGS, "sql logs shop --node n2"),
                                        CommandEntry.of("restart", () -> new Restart()),
                                        ApiCommand.change(
                                                "rebuild",
                                                SqlApi.REBUILD,
                                                "sql rebuild shop n2",
                                                _ -> "The standby is being replaced: see meridian sql show."),
                                        CommandEntry.of("switchover", () -> new Switchover()),
                                        CommandEntry.of("backup", () -> new LifecycleCommands.BackUp()),
                                        CommandEntry.of("restore", () -> new LifecycleCommands.Recover()),
                                        CommandEntry.of("upgrade", () -> new LifecycleCommands.Upgrade()),
                                        ApiCommand.table(
                                                "deleted",
                                                SqlApi.DELETED,
                                                "sql deleted",
                                                "NAME VERSION CAUSE SINCE KEPT-UNTIL",
                                                each -> List.of(
                                                        each.name(),
                                                        each.major(),
                                                        each.upgraded() ? "upgraded" : "deleted",
                                                        Formats.minute(each.sinceMillis()),
                                                        Formats.minute(each.untilMillis()))),
                                        CommandEntry.of("undelete", () -> new LifecycleCommands.Undelete()),
                                        ApiCommand.delete(
                                                "purge",
                                                SqlApi.PURGE,
                                                "sql purge shop",
                                                name -> "what is kept of the former databases \"" + name + "\"")))
                .suggestedFor("postgres", "postgresql", "psql", "database", "db");
    }

    @Command(
            description = "Prints a database's connection URL.",
            footer = {"", "Examples:", "  meridian sql url shop"})
    private static final class Url extends DatabaseCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            screen.print(url(cluster, remote, SqlApi.STATUS.send(cluster, name).name()));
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
                            user(cluster, remote)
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

        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            long epoch =
                    SqlApi.SWITCHOVER.send(cluster.waiting(RESTART_TIMEOUT), new SqlApi.Switchover(name, node, force));
            if (waiting.isSkipped()) {
                return;
            }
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
