package meridian.worker.job;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.pipeline.WorkerApi;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.util.RowDataUtil;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.RowType;

/** The results of a preview. They are static, because its job runs in this process, which then exits. */
public final class PreviewRows {
    private static final int ROWS_KEPT = 10_000;
    private static final int ROWS_SHOWN = 20;
    private static final int COLUMNS_SHOWN = 32;
    private static final int VALUE_LENGTH_MAX = 80;
    private static final Map<String, List<List<String>>> TABLES = new LinkedHashMap<>();

    private PreviewRows() {}

    static synchronized DataStreamSink<?> collect(String part, DataStream<RowData> rows) {
        RowType type = ((InternalTypeInfo<RowData>) rows.getType()).toRowType();
        List<String> columns =
                type.getFieldNames().stream().limit(COLUMNS_SHOWN).toList();
        Rows.Json json = new Rows.Json(type, columns);
        TABLES.put(part, new ArrayList<>(List.of(columns)));
        return rows.filter(row -> {
                    Map<String, String> values = json.texts(row);
                    return apply(
                            part,
                            RowDataUtil.isAccumulateMsg(row),
                            columns.stream()
                                    .map(column -> shorten(values.getOrDefault(column, "NULL")))
                                    .toList());
                })
                .sinkTo(new DiscardingSink<>());
    }

    private static String shorten(String value) {
        return value.length() > VALUE_LENGTH_MAX ? value.substring(0, VALUE_LENGTH_MAX) + "…" : value;
    }

    private static synchronized boolean apply(String part, boolean added, List<String> row) {
        List<List<String>> rows = Objects.requireNonNull(TABLES.get(part));
        return added
                ? rows.size() < ROWS_KEPT && rows.add(row)
                : rows.subList(1, rows.size()).remove(row);
    }

    public static synchronized WorkerApi.Preview take() {
        Map<String, List<List<String>>> tables = new LinkedHashMap<>(TABLES);
        tables.replaceAll((_, rows) -> rows.stream().limit(1 + ROWS_SHOWN).toList());
        TABLES.clear();
        return new WorkerApi.Preview(tables);
    }
}
