package meridian.analysis;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The first rows of a result, as text. */
public record ResultTable(List<Column> columns, List<List<@Nullable String>> rows, boolean truncated) {
    /** @param type DuckDB's name for it */
    public record Column(String name, String type) {
        public boolean isNumeric() {
            return isInteger() || type.matches("FLOAT|DOUBLE|DECIMAL\\([\\d, ]+\\)");
        }

        public boolean isInteger() {
            return type.matches("U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)");
        }

        public boolean isTemporal() {
            return type.matches("DATE|TIMESTAMP[\\w ]*");
        }
    }
}
