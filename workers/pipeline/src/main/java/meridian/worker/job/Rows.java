package meridian.worker.job;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import meridian.pipeline.PipelineFile;
import meridian.worker.common.PipelineException;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.formats.common.TimestampFormat;
import org.apache.flink.formats.json.JsonFormatOptions;
import org.apache.flink.formats.json.JsonRowDataSerializationSchema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.utils.ProjectedRowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.apache.flink.util.function.ThrowingRunnable;

/** Types and JSON of Flink's internal rows. */
final class Rows {
    private Rows() {}

    /** Without time attributes. */
    static RowType typeOf(Table table) {
        return (RowType) LogicalTypeUtils.removeTimeAttributes(
                table.getResolvedSchema().toSourceRowDataType().getLogicalType());
    }

    static RowData.FieldGetter[] getters(RowType type) {
        return IntStream.range(0, type.getFieldCount())
                .mapToObj(i -> RowData.createFieldGetter(type.getTypeAt(i), i))
                .toArray(RowData.FieldGetter[]::new);
    }

    /** A primary key cannot be null. */
    static RowType withKey(RowType type, List<String> key) {
        return new RowType(
                false,
                type.getFields().stream()
                        .map(field -> key.contains(field.getName())
                                ? new RowType.RowField(
                                        field.getName(), field.getType().copy(false))
                                : field)
                        .toList());
    }

    static int[] indexes(RowType type, List<String> columns) {
        for (String column : columns) {
            if (type.getFieldIndex(column) < 0) {
                throw new PipelineException(PipelineFile.unknown("column", column, type.getFieldNames()));
            }
        }
        return columns.stream().mapToInt(type::getFieldIndex).toArray();
    }

    /** Writes some columns of a row as a JSON object. */
    static final class Json implements SerializationSchema<RowData> {
        private static final ObjectMapper MAPPER = JsonMapper.builder()
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                .build();

        private final int[] indexes;
        private final JsonRowDataSerializationSchema schema;
        private transient boolean opened;

        Json(RowType type) {
            this(type, type.getFieldNames());
        }

        Json(RowType type, List<String> columns) {
            indexes = indexes(type, columns);
            schema = new JsonRowDataSerializationSchema(
                    new RowType(IntStream.of(indexes)
                            .mapToObj(type.getFields()::get)
                            .toList()),
                    TimestampFormat.ISO_8601,
                    JsonFormatOptions.MapNullKeyMode.LITERAL,
                    "null",
                    true,
                    false);
        }

        @Override
        public byte[] serialize(RowData row) {
            if (!opened) {
                ThrowingRunnable.unchecked(() -> schema.open(null)).run();
                opened = true;
            }
            return schema.serialize(ProjectedRowData.from(indexes).replaceRow(row));
        }

        /** The values as text, by column; without those that are null. */
        Map<String, String> texts(RowData row) {
            try {
                Map<String, String> texts = new HashMap<>();
                MAPPER.readTree(serialize(row))
                        .propertyStream()
                        .filter(each -> !each.getValue().isNull())
                        .forEach(each -> texts.put(
                                each.getKey(),
                                each.getValue().isValueNode()
                                        ? each.getValue().asText()
                                        : each.getValue().toString()));
                return texts;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
