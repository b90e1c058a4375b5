package meridian.worker.job;

import java.io.IOException;
import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.pipeline.Source;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonParser;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonToken;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.io.SerializedString;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.DeserializationFeature;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;

/**
 * Parses a JSON object into a row of the source's columns, followed by the fields below. It never throws: the row of an
 * invalid record names the rule that it breaks. It runs within the source, so that each partition has its own watermark.
 */
final class RecordParser implements Serializable {
    static final int RULE = 0;
    static final int REASON = 1;
    static final int ORIGIN = 2;
    static final int OFFSET = 3;
    static final int RECORD = 4;
    static final int DELETED = 5;

    static final String FORMAT_RULE = "format";
    private static final String TIME_RULE = "time";
    private static final String KEY_RULE = "key";
    private static final String TYPE_RULE = "type of ";
    private static final List<RowType.RowField> EXTRA = List.of(
            new RowType.RowField("$rule", VarCharType.STRING_TYPE),
            new RowType.RowField("$reason", VarCharType.STRING_TYPE),
            new RowType.RowField("$origin", VarCharType.STRING_TYPE),
            new RowType.RowField("$offset", new BigIntType()),
            new RowType.RowField("$record", new VarBinaryType(VarBinaryType.MAX_LENGTH)),
            new RowType.RowField("$deleted", new BooleanType()));
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private final Column[] columns;
    private final Map<String, Integer> indexes = new HashMap<>();
    private final SerializedString[] names;
    private final int[] key;
    private final int time;
    private final long aheadMillis;
    /** Saves reading the clock for each record. */
    private long acceptedUntil;

    RecordParser(Source source, List<Column> columns) {
        this(columns, source.unique().map(Source.Unique::key).orElse(source.key()), source.time());
    }

    RecordParser(List<Column> columns, List<String> keyColumns, Optional<Source.Time> eventTime) {
        this.columns = columns.toArray(Column[]::new);
        columns.forEach(column -> indexes.put(column.name(), indexes.size()));
        this.names = columns.stream()
                .map(column -> new SerializedString(column.name()))
                .toArray(SerializedString[]::new);
        List<String> all = columns.stream().map(Column::name).toList();
        this.key = keyColumns.stream().mapToInt(all::indexOf).toArray();
        this.time = eventTime.map(each -> all.indexOf(each.column())).orElse(-1);
        this.aheadMillis = eventTime.map(each -> each.ahead().toMillis()).orElse(0L);
    }

    RowType columnType() {
        return new RowType(
                false,
                Stream.of(columns)
                        .map(column -> new RowType.RowField(column.name(), column.type()))
                        .toList());
    }

    InternalTypeInfo<RowData> producedType() {
        return InternalTypeInfo.of(new RowType(
                false,
                Stream.concat(columnType().getFields().stream(), EXTRA.stream()).toList()));
    }

    Stream<String> rules() {
        return Stream.concat(
                Stream.of(FORMAT_RULE, TIME_RULE, KEY_RULE),
                Stream.of(columns).map(column -> TYPE_RULE + column.name()));
    }

    /** An invalid record must not advance the watermark. */
    long timestamp(RowData row) {
        return time >= 0 && row.isNullAt(columns.length + RULE)
                ? row.getTimestamp(time, 3).getMillisecond()
                : Long.MIN_VALUE;
    }

    boolean hasKey(RowData row) {
        for (int column : key) {
            if (row.isNullAt(column)) {
                return false;
            }
        }
        return true;
    }

    RowData parse(byte[] record, StringData origin, long offset, boolean deleted) {
        GenericRowData row = newRow(record, origin, offset, deleted);
        try (JsonParser json = JSON.createParser(record)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return reject(row, FORMAT_RULE, "not a JSON object");
            }
            readFields(json, row);
            if (json.nextToken() != null) {
                reject(row, FORMAT_RULE, "more than one JSON value");
            }
        } catch (IOException e) {
            reject(
                    row,
                    FORMAT_RULE,
                    e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.toString());
        }
        for (int i = 0; i < columns.length; i++) {
            if (row.isNullAt(i)) {
                row.setField(i, columns[i].defaultValue());
            }
        }
        if (time >= 0 && (row.isNullAt(time) || isAhead(timestamp(row)))) {
            reject(row, TIME_RULE, columns[time].name() + (row.isNullAt(time) ? " is missing" : " is in the future"));
        }
        return hasKey(row) ? row : reject(row, KEY_RULE, "a column of the key is missing");
    }

    RowData unreadable(String record, StringData origin, long offset, String reason) {
        return reject(newRow(Bytes.utf8(record).array(), origin, offset, false), FORMAT_RULE, reason);
    }

    /** Fields usually come in the order of the columns, and comparing a name is faster than looking it up. */
    private void readFields(JsonParser json, GenericRowData row) throws IOException {
        for (int expected = 0; ; ) {
            boolean isExpected = json.nextFieldName(names[expected]);
            if (!json.hasToken(JsonToken.FIELD_NAME)) {
                return;
            }
            int index = isExpected ? expected : indexes.getOrDefault(json.currentName(), -1);
            json.nextToken();
            if (index < 0) {
                json.skipChildren();
                continue;
            }
            expected = Math.min(index + 1, names.length - 1);
            Column column = columns[index];
            try {
                row.setField(index, column.read(json));
            } catch (RuntimeException _) {
                reject(
                        row,
                        TYPE_RULE + column.name(),
                        column.name() + " is not a valid " + column.type().asSummaryString());
            }
        }
    }

    private boolean isAhead(long millis) {
        if (millis > acceptedUntil) {
            acceptedUntil = Machine.clock().unixMillis() + aheadMillis;
        }
        return millis > acceptedUntil;
    }

    private GenericRowData newRow(byte[] record, StringData origin, long offset, boolean deleted) {
        GenericRowData row = new GenericRowData(columns.length + EXTRA.size());
        row.setField(columns.length + ORIGIN, origin);
        row.setField(columns.length + OFFSET, offset);
        row.setField(columns.length + RECORD, record);
        row.setField(columns.length + DELETED, deleted);
        return row;
    }

    /** The first rule counts. */
    private RowData reject(GenericRowData row, String rule, String reason) {
        if (row.isNullAt(columns.length + RULE)) {
            row.setField(columns.length + RULE, StringData.fromString(rule));
            row.setField(columns.length + REASON, StringData.fromString(reason));
        }
        return row;
    }
}
