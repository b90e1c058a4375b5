package meridian.worker.connect;

import io.debezium.document.DocumentReader;
import io.debezium.relational.history.AbstractSchemaHistory;
import io.debezium.relational.history.HistoryRecord;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import meridian.base.Bytes;
import meridian.pipeline.Connection;
import meridian.pipeline.Database;
import meridian.pipeline.Input;
import org.apache.flink.util.function.FunctionUtils;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.storage.MemoryOffsetBackingStore;

/** Configures Debezium to keep its offset and MySQL's schema history in a source's {@link Staging}. */
public final class DebeziumSettings {
    private static final String OFFSET = "offset.storage.value";
    private static final String HISTORY = "schema.history.internal";
    /** By slot. Debezium creates the history itself. */
    private static final Map<String, Staging> STAGINGS = new ConcurrentHashMap<>();

    private DebeziumSettings() {}

    static Properties of(Connection connection, Input.Capture input, String slot, Staging staging) {
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "name", slot,
                "topic.prefix", slot,
                "database.hostname", connection.url().getHost(),
                "database.port", Integer.toString(connection.port()),
                "database.user", connection.url().getUserInfo(),
                "database.password", connection.secret(),
                "table.include.list",
                        Database.qualified(connection, input.table()).replace(".", "\\."),
                "skipped.operations", input.take() == Input.Take.INSERTS ? "u,d,t" : "none"));
        settings.putAll(Map.of(
                "offset.storage",
                Offset.class.getName(),
                OFFSET,
                staging.position().orElse(""),
                "offset.flush.interval.ms",
                "0",
                "provide.transaction.metadata",
                "true",
                // Advances the position while the table is idle.
                "heartbeat.interval.ms",
                "2000",
                "errors.max.retries",
                "0",
                "max.queue.size.in.bytes",
                Integer.toString(32 << 20),
                "decimal.handling.mode",
                "string",
                "binary.handling.mode",
                "base64",
                "tombstones.on.delete",
                "false"));
        settings.putAll(connection.isPostgres() ? postgres(connection, input, slot) : mysql(connection, slot));
        Database.options(connection)
                .forEach((name, value) ->
                        settings.put(name.equals("sslMode") ? "database.ssl.mode" : "database." + name, value));
        STAGINGS.put(slot, staging);
        return settings;
    }

    private static Map<String, String> postgres(Connection connection, Input.Capture input, String slot) {
        return Map.of(
                "connector.class",
                "io.debezium.connector.postgresql.PostgresConnector",
                "database.dbname",
                connection.database(),
                "plugin.name",
                "pgoutput",
                "slot.name",
                slot,
                "status.update.interval.ms",
                "1000",
                "slot.max.retries",
                "0",
                // PostgreSQL 17 and newer then copy the slot to standbys.
                "slot.failover",
                "true",
                "publication.name",
                input.publication().orElse(slot),
                "publication.autocreate.mode",
                "disabled",
                "include.unknown.datatypes",
                "true");
    }

    private static Map<String, String> mysql(Connection connection, String slot) {
        return Map.of(
                "connector.class",
                connection.url().getScheme().equals("mysql")
                        ? "io.debezium.connector.mysql.MySqlConnector"
                        : "io.debezium.connector.mariadb.MariaDbConnector",
                "database.server.id",
                Integer.toString((slot.hashCode() >>> 2) | (1 << 30)),
                "database.connectionTimeZone",
                "UTC",
                "connect.keep.alive",
                "false",
                // Also determines the interval of the server's heartbeats.
                "connect.keep.alive.interval.ms",
                "3000",
                "include.schema.changes",
                "false",
                HISTORY,
                History.class.getName(),
                HISTORY + ".slot",
                slot,
                HISTORY + ".store.only.captured.tables.ddl",
                "true");
    }

    /** Has the position at which the engine starts. */
    public static final class Offset extends MemoryOffsetBackingStore {
        private String position = "";

        @Override
        public void configure(WorkerConfig config) {
            position = (String) Objects.requireNonNull(config.originals().get(OFFSET));
        }

        @Override
        public Future<Map<ByteBuffer, ByteBuffer>> get(Collection<ByteBuffer> keys) {
            if (!position.isEmpty()) {
                keys.forEach(key -> data.putIfAbsent(
                        key, ByteBuffer.wrap(Bytes.utf8(position).array())));
            }
            return super.get(keys);
        }

        @Override
        public Set<Map<String, Object>> connectorPartitions(String connector) {
            return Set.of();
        }
    }

    /** A statement is saved with the next commit, so no position is saved before the statements that precede it. */
    public static final class History extends AbstractSchemaHistory {
        private SortedMap<String, String> statements() {
            return Objects.requireNonNull(STAGINGS.get(config.getString(HISTORY + ".slot")))
                    .state()
                    .subMap("history/", "history0");
        }

        @Override
        protected void storeRecord(HistoryRecord statement) {
            statements().put("history/%09d".formatted(statements().size()), statement.toString());
        }

        @Override
        protected void recoverRecords(Consumer<HistoryRecord> reader) {
            statements()
                    .values()
                    .forEach(FunctionUtils.uncheckedConsumer(text -> reader.accept(
                            new HistoryRecord(DocumentReader.defaultReader().read(text)))));
        }

        @Override
        public boolean exists() {
            return !statements().isEmpty();
        }

        @Override
        public boolean storageExists() {
            return true;
        }
    }
}
