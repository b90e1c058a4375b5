package meridian.sql.telemetry;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.sql.DuckDb;
import meridian.telemetry.api.ConvertProgress;
import meridian.telemetry.api.Payload;
import meridian.telemetry.api.TelemetryTable;
import meridian.telemetry.api.TelemetryWorkerApi;
import meridian.telemetry.api.TimeRange;

/** Writes the files of the tables. One thread at a time may convert. */
final class ParquetWriter {
    /** It bounds the memory for the series of all applications together. */
    private static final int SERIES_REMEMBERED = 500_000;

    /** The least recently used comes first. */
    private final SequencedMap<String, SeriesLimit> series = new LinkedHashMap<>(16, 0.75f, true);

    TelemetryWorkerApi.Converted convert(DuckDb database, TelemetryWorkerApi.Convert request) {
        while (series.values().stream().mapToInt(SeriesLimit::size).sum() > SERIES_REMEMBERED && series.size() > 1) {
            series.pollFirstEntry();
        }
        Schema.createInputs(database);
        Map<TelemetryTable, DuckDb.Appender> inputs = new EnumMap<>(TelemetryTable.class);
        Batch batch = new Batch(
                request,
                series.computeIfAbsent(request.application(), _ -> new SeriesLimit()),
                (table, row) -> inputs.computeIfAbsent(table, _ -> database.appendTo("_" + table.label()))
                        .add(row));
        int next = 0;
        long dropped;
        try (Disk.Appender progress = Machine.disk().create(ConvertProgress.file(request))) {
            for (ByteReader in = new ByteReader(Machine.disk().read(Path.of(request.input())));
                    in.hasMore() && !batch.isFull();
                    next++) {
                Payload payload = Payload.decode(in);
                if (next >= request.first()) {
                    ConvertProgress.track(progress, () -> batch.add(payload));
                }
            }
            dropped = batch.finish();
        } finally {
            inputs.values().forEach(DuckDb.Appender::close);
        }
        List<TelemetryWorkerApi.Written> files = Stream.of(TelemetryTable.values())
                .filter(table -> inputs.containsKey(Schema.inputOf(table)))
                .map(table -> write(database, table, Schema.ofBatch(table), request.folder()))
                .filter(file -> file.rows() > 0)
                .toList();
        return new TelemetryWorkerApi.Converted(next - request.first(), files, dropped);
    }

    static TelemetryWorkerApi.Written merge(DuckDb database, TelemetryWorkerApi.Merge request) {
        return write(database, request.table(), Schema.merged(request.table(), request.files()), request.folder());
    }

    private static TelemetryWorkerApi.Written write(
            DuckDb database, TelemetryTable table, String query, String folder) {
        Path file = Path.of(folder, table.label());
        database.execute(
                "COPY (%s) TO %s (FORMAT parquet, COMPRESSION zstd, PARQUET_VERSION v2, ROW_GROUP_SIZE 32768, ROW_GROUP_SIZE_BYTES '32MB')"
                        .formatted(query, DuckDb.literal(file)));
        return database.rows(
                        "SELECT epoch_ms(min(timestamp)), epoch_ms(max(timestamp)) + 1, count(*) FROM "
                                + Schema.read(List.of(file)),
                        row -> new TelemetryWorkerApi.Written(
                                table, new TimeRange(row.getLong(1), row.getLong(2)), row.getLong(3)))
                .getFirst();
    }
}
