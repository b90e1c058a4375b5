package meridian.postgres.command;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import meridian.api.PlacementOptions;
import meridian.base.Formats;
import meridian.base.Machine;
import meridian.command.ClusterConnection;
import meridian.command.Confirmation;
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

    @Command(
            description = "Brings back the database of this name that was deleted last, with its backups.",
            footer = {"", "Examples:", "  meridian sql undelete shop"})
    static final class Undelete extends DatabaseCommand {
        @Override
        protected void run(ClusterConnection cluster) {
            SqlApi.UNDELETE.send(cluster, name);
            await(cluster, name, RESTART_TIMEOUT, DatabaseCommand::commits);
            screen.print("Database \"" + name + "\" is back.");
        }
    }

    @Command(
            description = "Upgrades a database to a newer major version of PostgreSQL.",
            footer = {
                "",
                "It first upgrades a temporary copy. The database is then down for about as long as that has taken, and until",
                "a standby has a copy. The old version is kept for a week.",
                "",
                "Examples:",
                "  meridian sql upgrade shop --check",
                "  meridian sql upgrade shop --to 18",
                "  meridian sql upgrade shop --revert"
            })
    static final class Upgrade extends DatabaseCommand {
        @Option(names = "--to", paramLabel = "VERSION", description = "Default: the newest that all its nodes have.")
        private @Nullable Integer to;

        @Option(names = "--check", description = "Only upgrade the temporary copy.")
        private boolean onlyChecks;

        @Option(names = "--revert", description = "Return to the old version, without the commits since the upgrade.")
        private boolean reverts;

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        protected void run(ClusterConnection cluster) {
            if (reverts && (onlyChecks || to != null)) {
                throw new Failure("--revert excludes --check and --to.");
            }
            if (reverts) {
                confirmation.require("the commits to database \"" + name + "\" since its upgrade");
                screen.print(revert(cluster));
                return;
            }
            int major = check(cluster);
            if (!onlyChecks) {
                upgrade(cluster, major);
            }
        }

        private int check(ClusterConnection cluster) {
            SqlApi.CheckUpgrade request =
                    new SqlApi.CheckUpgrade(name, to, Machine.clock().unixMillis());
            SqlApi.Rehearsal result = new Waiting()
                    .follow(
                            () -> SqlApi.CHECK_UPGRADE.send(cluster, request),
                            now -> now.millis() == null
                                    ? Optional.of("Upgrading a copy to version " + now.major() + ".")
                                    : Optional.empty(),
                            COPY_TIMEOUT,
                            screen);
            if (!result.error().isEmpty()) {
                throw new Failure(
                        "The upgrade of a copy has failed, so nothing was changed: " + Text.printable(result.error()));
            }
            screen.print("A copy was upgraded to version " + result.major() + " in "
                    + Formats.duration(Objects.requireNonNull(result.millis())) + ".");
            return result.major();
        }

        private void upgrade(ClusterConnection cluster, int major) {
            SqlApi.UPGRADE.send(cluster, new SqlApi.Upgrade(name, major));
            screen.remark("Upgrading database \"" + name + "\".");
            SqlApi.Status status = await(
                    cluster,
                    name,
                    COPY_TIMEOUT,
                    now -> commits(now) || errorIn(now).isPresent());
            if (!commits(status)) {
                throw new Failure("The upgrade has failed: "
                        + Text.printable(errorIn(status).orElse(status.reason())) + ". " + revert(cluster));
            }
            screen.print("Database \"" + name + "\" has version " + major
                    + ". If its application file has the key major, change that too.");
        }

        /** Once it has a primary it may have commits, so later errors are no reason to go back. */
        private static Optional<String> errorIn(SqlApi.Status status) {
            return status.members().stream()
                    .map(SqlApi.Member::error)
                    .filter(error -> !error.isEmpty()
                            && status.state() == SqlApi.State.CREATING
                            && status.primary().isEmpty())
                    .findFirst();
        }

        private String revert(ClusterConnection cluster) {
            SqlApi.REVERT.send(cluster, name);
            return "Database \"" + name + "\" has version "
                    + await(cluster, name, RESTART_TIMEOUT, DatabaseCommand::commits)
                            .major() + " again.";
        }
    }
}
