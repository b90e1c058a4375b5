package meridian.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * What the instances of a group run in one region. It is stored as JSON.
 *
 * @param canary of which one instance runs besides those that the size counts
 */
public record InstanceSet(
        @JsonProperty("name") String region,
        ProcessTemplate process,
        @Nullable ProcessTemplate canary) {
    public static InstanceSet of(String region, ProcessTemplate process) {
        return new InstanceSet(region, process, null);
    }
}
