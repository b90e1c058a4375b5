package meridian.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A row of training data.
 *
 * @param target empty if the data has none
 */
public record Sample(List<@Nullable String> values, String target) {}
