package meridian.sql;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.analysis.ModelCard;
import meridian.analysis.ModelCard.ModelType;
import meridian.analysis.ResultTable;
import meridian.analysis.TrainingOptions;
import meridian.base.Spelling;
import meridian.model.ModelSearch;
import meridian.model.Sample;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Reads the result of a query as the samples of a model. */
final class TrainingData {
    private static final int VALUES_MAX = 2_000_000;
    private static final int INPUTS_MAX = 200;

    /** A target of integers with more distinct values is taken for a quantity. */
    private static final int INTEGER_CLASSES_MAX = 10;

    private TrainingData() {}

    static String limited(DuckDb database, String table) {
        return "(FROM " + table + " LIMIT "
                + (VALUES_MAX / database.columns(table).size() + 1) + ")";
    }

    static ModelSearch read(DuckDb database, Path parquet, TrainingOptions options) {
        String table = "read_parquet(" + DuckDb.literal(parquet) + ", hive_partitioning = false)";
        List<ResultTable.Column> columns = database.columns(table);
        Optional<ResultTable.Column> target = columns.stream()
                .filter(column -> column.name().equalsIgnoreCase(options.target()))
                .findFirst();
        require(
                target.isPresent() || options.target().isEmpty(),
                Spelling.unknown(
                        "column",
                        options.target(),
                        columns.stream().map(ResultTable.Column::name).toList()));
        int rowsMax = VALUES_MAX / columns.size();
        require(
                database.rows("SELECT count(*) FROM " + table, row -> row.getLong(1))
                                .getFirst()
                        <= rowsMax,
                "With these columns a model is trained on at most " + rowsMax + " rows: add USING SAMPLE " + rowsMax
                        + " to the query.");
        List<ModelCard.Input> inputs = columns.stream()
                .filter(column -> !target.equals(Optional.of(column)))
                .map(TrainingData::input)
                .toList();
        require(
                !inputs.isEmpty() && inputs.size() <= INPUTS_MAX,
                "The query must return 1 to " + INPUTS_MAX + " columns besides the target.");

        String label = target.map(column -> DuckDb.identifier(column.name())).orElse("''");
        // Sorted, so that the same rows give the same model.
        List<Sample> samples = database.rows(
                "SELECT %s::VARCHAR, %s FROM %s WHERE %s ORDER BY ALL"
                        .formatted(
                                label,
                                inputs.stream()
                                        .map(input -> DuckDb.identifier(input.name()) + "::VARCHAR")
                                        .collect(Collectors.joining(", ")),
                                table,
                                target.filter(ResultTable.Column::isNumeric).isPresent()
                                        ? "isfinite(" + label + "::DOUBLE)"
                                        : label + " IS NOT NULL"),
                row -> {
                    List<@Nullable String> values = new ArrayList<>(inputs.size());
                    for (int i = 0; i < inputs.size(); i++) {
                        values.add(row.getString(i + 2));
                    }
                    return new Sample(values, row.getString(1));
                });
        return new ModelSearch(type(options.type(), target, samples), inputs, samples, options);
    }

    private static ModelCard.Input input(ResultTable.Column column) {
        boolean numeric = column.isNumeric() || column.type().equals("BOOLEAN");
        require(
                numeric || column.type().equals("VARCHAR"),
                "Column \"" + column.name() + "\" is a " + column.type()
                        + ", but a model takes numbers, booleans and text.");
        return new ModelCard.Input(column.name(), numeric, 0);
    }

    private static ModelType type(
            @Nullable ModelType given, Optional<ResultTable.Column> target, List<Sample> samples) {
        if (target.isEmpty()) {
            require(
                    given == ModelType.CLUSTERING || given == ModelType.ANOMALY,
                    "Name the --target, or choose --type clustering or anomaly.");
            return Objects.requireNonNull(given);
        }
        require(
                given != ModelType.CLUSTERING && given != ModelType.ONNX,
                "With a target the type is classification, regression or anomaly.");
        require(
                given != ModelType.REGRESSION || target.get().isNumeric(),
                "The target of a regression must be numeric.");
        boolean quantity = target.get().isNumeric()
                && (!target.get().isInteger()
                        || samples.stream().map(Sample::target).distinct().count() > INTEGER_CLASSES_MAX);
        return Objects.requireNonNullElse(given, quantity ? ModelType.REGRESSION : ModelType.CLASSIFICATION);
    }

    private static void require(boolean condition, String error) {
        if (!condition) {
            throw new Refusal(REFUSED, error);
        }
    }
}
