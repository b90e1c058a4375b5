package meridian.model;

import static meridian.server.Refusal.Code.INVALID;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import meridian.analysis.ModelCard;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** A model that is ready for use. Values reach it as text, which DuckDB and Flink read and write alike. Thread-safe. */
public interface Scorer extends AutoCloseable {
    List<ModelCard.Input> inputs();

    Result apply(List<@Nullable String> values);

    record Result(double score, String label) {}

    /** The functions in SQL. */
    enum Function {
        SCORE,
        PREDICT;

        public String sqlName() {
            return name().toLowerCase(Locale.ROOT);
        }

        public String usage() {
            return "The first argument must be the name of a model, as in " + sqlName() + "('fraud', amount).";
        }

        public Object apply(Scorer model, List<? extends @Nullable Object> values) {
            List<@Nullable String> texts = new ArrayList<>(values.size());
            values.forEach(value -> texts.add(value == null ? null : value.toString()));
            Result result = model.apply(texts);
            return this == SCORE ? Double.valueOf(result.score) : result.label;
        }
    }

    default void requireArguments(String name, int count) {
        if (count != inputs().size()) {
            throw new Refusal(
                    INVALID,
                    "Model \"" + name + "\" takes " + inputs().size() + " values, not " + count + ": "
                            + inputs().stream().map(ModelCard.Input::name).collect(Collectors.joining(", ")) + ".");
        }
    }

    @Override
    default void close() {}
}
