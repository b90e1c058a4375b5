package meridian.analysis;

import java.util.List;
import java.util.Map;

/**
 * What a model is, and how it did in cross-validation.
 *
 * @param inputs the arguments of {@code score}, in order
 * @param trials the best one first; none for an imported model
 * @param confusion counts by actual, then by predicted class
 */
public record ModelCard(
        ModelType type,
        String target,
        long rows,
        int folds,
        long seed,
        List<Input> inputs,
        List<String> classes,
        List<Trial> trials,
        List<List<Long>> confusion) {
    public enum ModelType {
        CLASSIFICATION,
        REGRESSION,
        CLUSTERING,
        ANOMALY,
        ONNX
    }

    /** @param importance the loss in the first metric when the column is shuffled; without a target, the share of changed predictions */
    public record Input(String name, boolean numeric, double importance) {}

    /**
     * @param metrics means over the folds; the first one selects the best trial
     * @param deviation of the first metric
     */
    public record Trial(String algorithm, Map<String, Double> metrics, double deviation) {}
}
