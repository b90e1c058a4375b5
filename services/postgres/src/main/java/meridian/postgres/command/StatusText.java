package meridian.postgres.command;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import meridian.api.Item;
import meridian.base.Amount;
import meridian.base.Formats;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.postgres.Activity;
import meridian.postgres.SqlApi;
import meridian.postgres.catalog.Backup;
import org.jspecify.annotations.Nullable;

/** The output of {@code sql list} and {@code sql show}. */
record StatusText(Screen screen) {
    private static final int ROWS_MAX = 10;
    private static final int CELL_LENGTH_MAX = 60;

    static String state(SqlApi.Status status) {
        String reason = status.reason().isEmpty() ? status.backupError() : status.reason();
        return status.state().label() + (reason.isEmpty() ? "" : ": " + Text.printable(reason));
    }

    /** Rounded up, so that it is a time to which the backup can be restored. */
    private static String finished(@Nullable Backup backup) {
        return backup == null
                ? "-"
                : Instant.ofEpochSecond(Math.ceilDiv(backup.finishedMillis(), 1000))
                        .toString();
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    void list(List<SqlApi.Status> all) {
        screen.table(
                "DATABASE VERSION HOME SURVIVES PRIMARY TIMELINE BACKUP STATE",
                all.stream()
                        .map(each -> List.of(
                                each.name(),
                                each.major(),
                                each.home(),
                                each.survive(),
                                orDash(each.primary()),
                                each.timeline(),
                                finished(each.lastBackup()),
                                state(each))));
    }

    void show(Item<SqlApi.Details> item) {
        SqlApi.Details details = item.observed();
        list(List.of(details.status()));
        screen.print("");
        screen.table(
                "NODE REGION VOTES POSITION LAG STATE",
                details.status().members().stream()
                        .map(each -> List.of(
                                each.node(),
                                orDash(each.region()),
                                each.votes() ? "yes" : "no",
                                orDash(each.position()),
                                each.lagBytes() == null ? "-" : Formats.bytes(each.lagBytes()),
                                each.activity()
                                        + (each.error().isEmpty() ? "" : ": " + Text.printable(each.error())))));
        screen.print("");
        screen.print("A commit waits for " + Formats.count(details.status().quorum() - 1L, "standby") + ".");
        long retention = Amount.duration(item.setting("retention")).toMillis();
        screen.print(
                retention == 0
                        ? "Backups are off."
                        : "Backups: every "
                                + Formats.duration(Amount.duration(item.setting("backup-every"))
                                        .toMillis()) + ", kept for "
                                + Formats.duration(retention)
                                + (details.backups().isEmpty()
                                        ? "; none yet."
                                        : "; restorable from "
                                                + finished(details.backups().getFirst()) + "."));
        Objects.requireNonNull(item.spec())
                .path("parameters")
                .forEachEntry((name, value) -> screen.print(Text.printable(name + " = " + value.asText())));
        SqlApi.Contents contents = details.contents();
        if (contents != null) {
            screen.print("Size: " + Formats.bytes(contents.bytes()) + ".");
            if (!contents.pendingRestart().isEmpty()) {
                screen.print("Pending restart: " + Formats.list(contents.pendingRestart()) + ".");
            }
            for (SqlApi.Slot slot : Objects.requireNonNullElse(contents.deadSlots(), List.<SqlApi.Slot>of())) {
                screen.print(Text.printable("The slot " + slot.name() + " has no client, and "
                        + (slot.lost() ? "has lost its WAL." : "keeps " + Formats.bytes(slot.bytes()) + " of WAL.")));
            }
            if (contents.otherDatabases() != null && !contents.otherDatabases().isEmpty()) {
                screen.print(Text.printable(
                        "Other databases in its server: " + Formats.list(contents.otherDatabases()) + "."));
            }
        }
        Optional.ofNullable(details.activity()).ifPresent(this::show);
    }

    private void show(Activity activity) {
        section(
                "Sessions",
                "NODE PID USER DATABASE CLIENT STATE FOR QUERY",
                activity.sessions(),
                each -> List.of(
                        each.node(),
                        each.pid(),
                        each.user(),
                        each.database(),
                        each.client(),
                        each.state(),
                        Formats.duration(each.millis()),
                        each.query()));
        section(
                "Locks",
                "NODE PID OBJECT MODE WAITS-FOR",
                activity.locks(),
                each -> List.of(each.node(), each.pid(), each.object(), each.mode(), each.waitsFor()));
        section(
                "Slowest statements",
                "NODE CALLS MEAN QUERY",
                activity.statements(),
                each -> List.of(
                        each.node(),
                        each.calls(),
                        String.format(Locale.ROOT, "%.1f ms", each.meanMillis()),
                        each.query()));
    }

    private <T> void section(String title, String columns, List<T> rows, Function<T, List<?>> cells) {
        if (!rows.isEmpty()) {
            screen.print("");
            screen.print(title + (rows.size() > ROWS_MAX ? " (--output json has more):" : ":"));
            screen.table(
                    columns,
                    rows.stream()
                            .limit(ROWS_MAX)
                            .map(row -> cells.apply(row).stream()
                                    .map(StatusText::cell)
                                    .toList()));
        }
    }

    private static String cell(Object value) {
        String line = Text.printable(value.toString().strip().replaceAll("\\s+", " "));
        return line.length() > CELL_LENGTH_MAX ? line.substring(0, CELL_LENGTH_MAX - 1) + "…" : orDash(line);
    }
}
