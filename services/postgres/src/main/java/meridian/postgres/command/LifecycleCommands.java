package meridian.postgres.command;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import meridian.base.Machine;
import meridian.cluster.Survival;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Text;
import meridian.component.Formats;
import meridian.component.application.ApplicationApi;
import meridian.component.application.PlacementOptions;
import meridian.postgres.SqlApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that create, back up, restore and delete a database. */
final class LifecycleCommands {
    private LifecycleCommands() {}

    abstract static class Placed extends DatabaseCommand {
        @Mixin
        private final PlacementOptions placement = new PlacementOptions();

        /** The node adds the defaults, which for a copy are those of its source. */
        SqlApi.Create creation(String database, @Nullable Integer major) {
            return new SqlApi.Create(
                    database,
                    placement.home().orElse(null),
                    placement.survival().map(Survival::word).orElse(null),
                    major);
        }

        void finish(ClusterConnection cluster, String verb, String database) {
            SqlApi.Status status = await(cluster, database, COPY_TIMEOUT, now -> {
                if (now.primary().isEmpty()
                        && now.members().stream()
                                .anyMatch(member -> !member.error().isEmpty())) {
                    throw new Failure("Database \"" + database + "\" is " + StatusText.state(now)
                            + ". It is retried until you delete it.");
                }
                return now.state() == SqlApi.State.READY || now.state() == SqlApi.State.DEGRADED;
            });
            screen.remark(verb + " database \"" + database + "\": PostgreSQL " + status.major() + " on "
                    + Formats.list(
                            status.members().stream().map(SqlApi.Member::node).toList()) + ".");
            screen.print(url(cluster, database));
        }
    }

    @Command(
            description = "Creates a database, and prints its connection URL.",
            footer = {"", "Examples:", "  meridian sql create shop --home eu --survive region"})
    static final class Create extends Placed {
        @Option(
                names = "--major",
                paramLabel = "VERSION",
                description = "The major version of PostgreSQL (default: the newest that most nodes have).")
        private @Nullable Integer major;

        @Override
        protected void run(ClusterConnection cluster) {
            ApplicationApi.awaitSites(cluster);
            SqlApi.CREATE.send(cluster, creation(name, major));
            finish(cluster, "Created", name);
        }
    }

    @Command(
            description = "Creates a copy of a database as it was at a point in time.",
            footer = {"", "Examples:", "  meridian sql restore shop --to 2026-03-01T09:30:00Z --as shop2"})
    static final class Recover extends Placed {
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
            SqlApi.Recover request =
                    new SqlApi.Recover(name, time == null ? null : instant(time), creation(copy, null));
            if (!SqlApi.RESTORE.send(new ClusterConnection(cluster.channel(), RESTART_TIMEOUT), request)) {
                screen.remark("The primary could not archive its last commits, so the copy may lack them.");
            }
            finish(cluster, "Restored", copy);
        }
    }

    @Command(
            description = "Takes a base backup now.",
            footer = {"", "Examples:", "  meridian sql backup shop"})
    static final class BackUp extends DatabaseCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            long request = SqlApi.BACKUP.send(cluster, name);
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

    @Command(
            description = "Deletes a database and its backups.",
            footer = {"", "Examples:", "  meridian sql delete shop2"})
    static final class Delete extends DatabaseCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.DELETE.send(cluster, name);
            screen.print("Deleted database \"" + name + "\" and its backups.");
        }
    }
}
