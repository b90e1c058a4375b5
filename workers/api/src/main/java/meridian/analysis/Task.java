package meridian.analysis;

import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** The work of a query worker. Its result is a file. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "task")
public sealed interface Task {
    /** @param rowsMax the maximum number of rows in the format {@code TABLE} */
    record Query(String sql, ResultFormat format, int rowsMax) implements Task {}

    /** Profiles the columns of a query. Its result is an array of {@link ColumnProfile}. */
    record Profile(String sql) implements Task {}

    /** Trains a model on the rows of a query. Its result is a {@link ModelCard}. */
    record Train(String sql, TrainingOptions options) implements Task {}

    /** Imports a model from a file. Its result is a {@link ModelCard}. */
    record Import(String url) implements Task {}

    enum ResultFormat {
        /** A {@link ResultTable}. */
        TABLE,
        CSV,
        JSON,
        PARQUET
    }
}
