package meridian.sql.telemetry;

import com.google.protobuf.Message;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.resource.v1.Resource;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.server.Json;
import meridian.sql.DuckDb;
import meridian.telemetry.api.Payload;
import meridian.telemetry.api.TelemetryTable;
import meridian.telemetry.api.TelemetryWorkerApi;
import meridian.telemetry.api.TimeRange;

/** Converts payloads to real files, as a node would ask for it. */
final class Tables implements AutoCloseable {
    /** The data begins at this full hour, and is received an hour later. */
    static final long START = Instant.parse("2027-01-01T12:00:00Z").toEpochMilli();

    static final long NOW = START + 60 * TimeRange.MINUTE;

    final DuckDb database;
    private final Path folder;
    private final ParquetWriter writer = new ParquetWriter();
    private final Map<TelemetryTable, List<String>> files = new EnumMap<>(TelemetryTable.class);
    private int folders;

    Tables(Path folder) {
        this.folder = folder;
        this.database = TelemetryWorker.open(folder.resolve("spill"), 340 << 20);
    }

    static KeyValue attribute(String key, String value) {
        return KeyValue.newBuilder()
                .setKey(key)
                .setValue(AnyValue.newBuilder().setStringValue(value))
                .build();
    }

    static Resource service(String name) {
        return Resource.newBuilder()
                .addAttributes(attribute("service.name", name))
                .build();
    }

    static long nanos(long secondsAfterStart) {
        return (START + 1000 * secondsAfterStart) * 1_000_000;
    }

    private Path newFolder() {
        Path own = folder.resolve(Integer.toString(folders++));
        Machine.disk().createFolders(own);
        return own;
    }

    /** Returns the number of dropped items. */
    long add(Payload.Signal signal, Message.Builder data) {
        return add(
                new Payload(signal, false, false, NOW, Bytes.wrap(data.build().toByteArray())));
    }

    long addJson(Payload.Signal signal, String json) {
        return add(new Payload(signal, true, false, NOW, Bytes.utf8(json)));
    }

    long add(Payload payload) {
        Path own = newFolder();
        Machine.disk().replace(own.resolve("input"), payload.encode());
        TelemetryWorkerApi.Converted result = writer.convert(
                database,
                new TelemetryWorkerApi.Convert(
                        own.resolve("input").toString(),
                        0,
                        own.toString(),
                        "shop",
                        "eu",
                        Duration.ofDays(7).toMillis(),
                        500));
        result.files()
                .forEach(file -> filesOf(file.table())
                        .add(own.resolve(file.table().label()).toString()));
        return result.dropped();
    }

    private List<String> filesOf(TelemetryTable table) {
        return files.computeIfAbsent(table, _ -> new ArrayList<>());
    }

    void mergeAll() {
        Path own = newFolder();
        files.replaceAll((table, inputs) -> {
            ParquetWriter.merge(database, new TelemetryWorkerApi.Merge(table, inputs, own.toString()));
            return new ArrayList<>(List.of(own.resolve(table.label()).toString()));
        });
    }

    TelemetryWorkerApi.Scan scan(TelemetryTable table, Object search) {
        return scan(table, 0, 3600, 60, search);
    }

    /** The times are in seconds. */
    TelemetryWorkerApi.Scan scan(TelemetryTable table, long from, long to, long step, Object search) {
        return new TelemetryWorkerApi.Scan(
                filesOf(table),
                new TimeRange(START + 1000 * from, START + 1000 * to),
                1000 * step,
                100,
                Json.tree(search));
    }

    List<String> select(String expression, TelemetryTable table) {
        return database.texts("SELECT " + expression + " FROM "
                + Schema.forUsers(
                        database, table, filesOf(table).stream().map(Path::of).toList()));
    }

    @Override
    public void close() {
        database.close();
    }
}
