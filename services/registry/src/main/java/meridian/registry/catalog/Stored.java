package meridian.registry.catalog;

import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A row with its indexes.
 *
 * @param bytes the size of its encoding
 * @param weight an estimate of its memory, with its keys
 */
public record Stored<R extends Row>(R row, long createIndex, long modifyIndex, int bytes, int weight) {
    private static final int ROW_OVERHEAD_BYTES = 300;
    private static final int VALUE_OVERHEAD_BYTES = 80;

    public static Stored<Row> of(Row row, long createIndex, long modifyIndex, byte[] json) {
        int values = (int)
                IntStream.range(0, json.length).filter(i -> json[i] == ',').count();
        return new Stored<>(
                row,
                createIndex,
                modifyIndex,
                json.length,
                ROW_OVERHEAD_BYTES
                        + values * VALUE_OVERHEAD_BYTES
                        + (row instanceof KvEntry.Value ? 1 : 3) * json.length);
    }

    /** Another form of the same row. */
    public <T extends Row> Stored<T> with(T other) {
        return new Stored<>(other, createIndex, modifyIndex, bytes, weight);
    }

    public <T extends Row> Optional<Stored<T>> as(Class<T> type) {
        return type.isInstance(row) ? Optional.of(with(type.cast(row))) : Optional.empty();
    }
}
