package meridian.postgres.command;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import meridian.api.PlacementOptions;
import meridian.base.Formats;
import meridian.base.Machine;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.command.Waiting;
import meridian.postgres.DatabaseKind;
import meridian.postgres.SqlApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that back up and restore a database. */
final class LifecycleCommands {
    private LifecycleCommands() {}

    @Command(
            description = "Creates a copy of a database as it was at a point in time.",
            footer = {"", "Examples:", "  meridian sql restore shop --to 2026-03-01T09:30:00Z --as shop2"})
    static final class Recover extends DatabaseCommand {
        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        @Mixin
        private final Waiting waiting = new Waiting();

        @Option(
                names = "--to",
                paramLabel = "TIME",
                description =
                        "The copy has the commits before this time, which includes its offset from UTC (default: all commits).")
        private @Nullable String time;

        @Option(names = "--as", required = true, paramLabel = "NAME", description = "The new database.")
        private String copy = "";

        /** Also as PostgreSQL prints it. */
        private static String instant(String text) {
            try {
                return OffsetDateTime.parse(text.strip().replace(' ', 'T').replace(',', '.'))
                        .toInstant()
                        .toString();
            } catch (DateTimeParseException e) {
                throw new Failure("'" + text + "' is not a time such as 2026-03-01T09:30:00Z.", e);
            }
        }

        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.Recover request = new SqlApi.Recover(
                    name,
                    time == null ? null : instant(time),
                    new SqlApi.Create(copy, placement.home(), placement.survive()));
            if (!SqlApi.RESTORE.send(cluster.waiting(RESTART_TIMEOUT), request)) {
                screen.remark("The primary could not archive its last commits, so the copy may lack them.");
            }
            waiting.follow(
                    () -> new SqlApi.Details(SqlApi.STATUS.send(cluster, copy), List.of(), null, null),
                    DatabaseKind.KIND::pending,
                    COPY_TIMEOUT,
                    screen);
            screen.remark((waiting.isSkipped() ? "Restoring" : "Restored") + " database \"" + copy + "\".");
            screen.print(url(cluster, remote, copy));
        }
    }

    @Command(
            description = "Takes a base backup now.",
            footer = {"", "Examples:", "  meridian sql backup shop"})
    static final class BackUp extends DatabaseCommand {
        @Mixin
        private final Waiting waiting = new Waiting();

        @Override
        protected void run(ClusterConnection cluster) {
            long request = SqlApi.BACKUP.send(cluster, name);
            if (waiting.isSkipped()) {
                return;
            }
            long start = Machine.ticker().nanos();
            SqlApi.Status status = await(cluster, name, COPY_TIMEOUT, now -> {
                // An earlier error may be of an earlier attempt.
                if (!now.backupError().isEmpty()
                        && Machine.ticker().since(start).toMinutes() > 0) {
                    throw new Failure(Text.printable(now.backupError()));
                }
                return now.lastBackup() != null && now.lastBackup().request() >= request;
            });
            screen.print("Backed up database \"" + name + "\": "
                    + Formats.bytes(Objects.requireNonNull(status.lastBackup()).bytes()) + ".");
        }
    }
}
