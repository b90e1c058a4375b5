package meridian.worker.connect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.debezium.embedded.Connect;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.RecordChangeEvent;
import io.debezium.engine.format.ChangeEventFormat;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import meridian.base.Machine;
import meridian.pipeline.Connection;
import meridian.pipeline.Database;
import meridian.pipeline.Input;
import meridian.pipeline.Source;
import meridian.worker.common.PipelineException;
import org.apache.flink.util.IOUtils;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Change data capture with the Debezium Engine. It commits only after the snapshot and between the database's transactions, so an
 * interrupted snapshot or transaction leaves nothing behind. The position is Debezium's offset.
 */
final class ChangeCapture implements Extractor {
    private static final long POLL_SECONDS = 2;
    private static final int POLLS_PER_VERIFICATION = 5;
    private static final Pattern LOST = Pattern.compile(
            "no longer available|Could not find first log file|purged|Could not find GTID state|can no longer (get changes|access)");

    private final Connection connection;
    private final Input.Capture input;
    private final Source source;
    private final String slot;
    /** At {@code noticed}, Debezium had received the log as of {@code asOf}. Those rows are in its queue before any later heartbeat. */
    private record Receipt(long asOf, long noticed) {}

    /** The receipt that waits for a heartbeat. */
    private volatile @Nullable Receipt receipt;

    /** All changes from before this Unix time have been staged. */
    private long caughtUp;

    private boolean inTransaction;
    private @Nullable Object verifiedSchema;

    ChangeCapture(Connection connection, Input.Capture input, Source source, String slot) {
        this.connection = connection;
        this.input = input;
        this.source = source;
        this.slot = slot;
    }

    @Override
    public void run(Staging staging) throws Exception {
        try (Database database = Database.open(connection)) {
            requireColumns(database);
            requireLogged(database);
            if (connection.isPostgres() && staging.position().isPresent()) {
                ReplicationSlot.resume(database, slot);
            } else if (connection.isPostgres()) {
                ReplicationSlot.reset(database, slot, input);
            }
        }
        verify();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        DebeziumEngine<RecordChangeEvent<SourceRecord>> engine = DebeziumEngine.create(
                        ChangeEventFormat.of(Connect.class))
                .using(DebeziumSettings.of(connection, input, slot, staging))
                .notifying((batch, committer) -> copy(batch, committer, staging))
                .using((_, message, error) -> failure.complete(error == null ? new PipelineException(message) : error))
                .build();
        Thread.ofPlatform()
                .name(slot)
                .daemon()
                .uncaughtExceptionHandler((_, e) -> failure.complete(e))
                .start(engine);
        try {
            watch(failure);
        } finally {
            IOUtils.closeQuietly(engine);
        }
        if (LOST.matcher(PipelineException.causes(failure.join()).toString()).find()) {
            throw PipelineException.positionLost(
                    "The database has deleted its log at the position of " + input.table());
        }
        throw new CompletionException(failure.join());
    }

    /** Returns when the engine has failed. */
    private void watch(CompletableFuture<Throwable> failure)
            throws SQLException, InterruptedException, ExecutionException {
        try (Database database =
                connection.isPostgres() && source.time().isPresent() ? Database.open(connection) : null) {
            boolean seesSender = database != null && ReplicationSlot.maySeeSender(database);
            String end = "";
            long endMillis = 0;
            for (long polls = 1;
                    failure.thenApply(_ -> false)
                            .completeOnTimeout(true, POLL_SECONDS, TimeUnit.SECONDS)
                            .get();
                    polls++) {
                if (polls % POLLS_PER_VERIFICATION == 0) {
                    verify();
                }
                if (database != null && !seesSender) {
                    ReplicationSlot.emitMessage(
                            database, slot + " " + Machine.clock().unixMillis());
                } else if (database != null
                        && receipt == null
                        && (end.isEmpty() || ReplicationSlot.hasReceived(database, slot, end))) {
                    long now = Machine.clock().unixMillis();
                    receipt = new Receipt(endMillis, now);
                    endMillis = now;
                    end = ReplicationSlot.endOfLog(database);
                }
            }
        }
    }

    /** Returns the table's columns. */
    private Set<String> verify() {
        try (Database database = Database.open(connection)) {
            Set<String> columns = requireColumns(database);
            if (connection.isPostgres()) {
                ReplicationSlot.verify(database, slot, input);
            }
            return columns;
        } catch (SQLException e) {
            throw new CompletionException(e);
        }
    }

    private Set<String> requireColumns(Database database) throws SQLException {
        ResultSetMetaData table = database.jdbc()
                .createStatement()
                .executeQuery("SELECT * FROM " + database.table(input.table()) + " LIMIT 0")
                .getMetaData();
        Set<String> columns = new HashSet<>();
        for (int i = 1; i <= table.getColumnCount(); i++) {
            columns.add(table.getColumnName(i));
        }
        List<String> missing = without(source.columns().keySet(), columns);
        if (!missing.isEmpty()) {
            throw new PipelineException("Table " + input.table() + " has no column " + String.join(", ", missing)
                    + ". Change the pipeline or the table");
        }
        return columns;
    }

    /** PostgreSQL logs no generated columns, and with a deferrable key two rows can have the same key for a moment. */
    private void requireLogged(Database database) throws SQLException {
        if (!connection.isPostgres()) {
            return;
        }
        String table = database.table(input.table());
        for (String column : database.execute(
                "SELECT attname FROM pg_attribute WHERE attrelid = ?::regclass AND attgenerated <> ''", table)) {
            if (source.columns().containsKey(column)) {
                throw new PipelineException(
                        "Column " + column + " is generated, so its changes are not logged. Compute it in a step");
            }
        }
        if (source.isUpdating()
                && !Collections.disjoint(
                        source.key(),
                        database.execute(
                                "SELECT attname FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) WHERE conrelid = ?::regclass AND contype = 'p' AND condeferrable",
                                table))) {
            throw new PipelineException(
                    "The primary key of " + input.table() + " is deferrable, so its changes cannot be applied by key");
        }
    }

    /** A row that was written while a column had another name would lose that value. */
    private void requireNotRenamed(List<String> fields, Set<String> columns) {
        List<String> missing = without(source.columns().keySet(), fields);
        List<String> unknown = without(fields, columns);
        if (!missing.isEmpty() && !unknown.isEmpty()) {
            throw PipelineException.positionLost("A change of " + input.table() + " has the column "
                    + String.join(", ", unknown) + " instead of " + String.join(", ", missing));
        }
    }

    private static List<String> without(Collection<String> names, Collection<String> others) {
        return names.stream().filter(name -> !others.contains(name)).toList();
    }

    private void copy(
            List<RecordChangeEvent<SourceRecord>> batch,
            DebeziumEngine.RecordCommitter<RecordChangeEvent<SourceRecord>> committer,
            Staging staging)
            throws InterruptedException {
        int lastBoundary = -1;
        for (int i = 0; i < batch.size(); i++) {
            lastBoundary = isBoundary(batch.get(i).record()) ? i : lastBoundary;
        }
        for (int i = 0; i < batch.size(); i++) {
            SourceRecord record = batch.get(i).record();
            if (record.value() instanceof Struct change && change.schema().field("op") != null) {
                stage(change, staging);
            } else if (record.value() instanceof Struct heartbeat
                    && heartbeat.schema().name().endsWith(".Heartbeat")) {
                onHeartbeat(heartbeat.getInt64("ts_ms"));
            }
            if (i == lastBoundary) {
                staging.commit(JSON.valueToTree(record.sourceOffset()).toString());
                staging.caughtUp(caughtUp);
                // Only now may the database discard its log.
                committer.markProcessed(batch.get(i));
                committer.markBatchFinished();
            }
        }
    }

    /** With MySQL, each heartbeat follows an event or a heartbeat of the server. With PostgreSQL they go on during a stall. */
    private void onHeartbeat(long millis) {
        if (!connection.isPostgres()) {
            caughtUp = millis;
        } else if (receipt instanceof Receipt(long asOf, long noticed) && millis > noticed) {
            caughtUp = asOf;
            receipt = null;
        }
    }

    private boolean isBoundary(SourceRecord record) {
        if (record.value() instanceof Struct marker && marker.schema().field("status") != null) {
            inTransaction = marker.getString("status").equals("BEGIN");
        }
        Map<String, ?> offset = record.sourceOffset();
        return !inTransaction
                && (!offset.containsKey("snapshot") || Objects.equals(offset.get("snapshot_completed"), true));
    }

    private void stage(Struct change, Staging staging) {
        switch (change.getString("op")) {
            case "r", "c" -> staging.add(row(change.getStruct("after")), false);
            case "d" -> staging.add(row(change.getStruct("before")), true);
            case "u" -> {
                ObjectNode before = row(change.getStruct("before"));
                ObjectNode after = row(change.getStruct("after"));
                if (!source.key().stream()
                        .allMatch(column -> before.path(column).equals(after.path(column)))) {
                    staging.add(before, true);
                }
                staging.add(after, false);
            }
            case "t" ->
                throw PipelineException.permanent(
                        "Table " + input.table()
                                + " was truncated, which logs no deletes. Clear the sinks, and start again with `meridian flow replay`.");
            default -> {
                // This is a logical decoding message. Those that watch() emits have their time in the prefix.
                String prefix = change.getStruct("message").getString("prefix");
                if (prefix.matches(slot + " \\d{1,18}")) {
                    caughtUp = Long.parseLong(prefix.substring(slot.length() + 1));
                }
            }
        }
    }

    /** A row may be older than a column. If it lacks one because that was dropped, the source stops. */
    private ObjectNode row(Struct values) {
        if (!values.schema().equals(verifiedSchema)) {
            requireNotRenamed(values.schema().fields().stream().map(Field::name).toList(), verify());
            verifiedSchema = values.schema();
        }
        ObjectNode row = JSON.createObjectNode();
        for (String column : source.columns().keySet()) {
            Field field = values.schema().field(column);
            Object value = field == null ? null : values.getWithoutDefault(column);
            if (field != null && value != null) {
                row.putPOJO(
                        column,
                        switch (String.valueOf(field.schema().name())) {
                            case "io.debezium.time.Date" ->
                                LocalDate.ofEpochDay((Integer) value).toString();
                            case "io.debezium.time.Timestamp" ->
                                Instant.ofEpochMilli((Long) value).toString();
                            case "io.debezium.time.MicroTimestamp" ->
                                Instant.EPOCH
                                        .plus((Long) value, ChronoUnit.MICROS)
                                        .toString();
                            case "io.debezium.time.MicroTime" ->
                                LocalTime.MIDNIGHT
                                        .plus((Long) value, ChronoUnit.MICROS)
                                        .format(DateTimeFormatter.ISO_LOCAL_TIME);
                            default -> value instanceof Struct ? value.toString() : value;
                        });
            }
        }
        return row;
    }
}
