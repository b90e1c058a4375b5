package meridian.analysis;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a model is trained.
 *
 * @param type null to infer it from the target
 * @param target a column, or empty
 * @param algorithms empty for all of the type
 * @param parameters the values to try instead of the defaults, by name
 */
public record TrainingOptions(
        ModelCard.@Nullable ModelType type,
        String target,
        List<String> algorithms,
        Map<String, List<Double>> parameters,
        int folds,
        long seed) {}
