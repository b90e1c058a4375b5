package meridian.component.api;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Command mixin with {@code home} and {@code survive}, for a command that is not derived from a {@link ResourceKind}. */
public final class PlacementOptions {
    @Option(names = "--home", paramLabel = "REGION", description = "The region of its leader or primary.")
    private @Nullable String home;

    @Option(names = "--survive", paramLabel = "FAILURE", description = "The failure to survive: region, zone or none.")
    private @Nullable String survive;

    public @Nullable String home() {
        return home;
    }

    public @Nullable String survive() {
        return survive;
    }

    /** Returns those that are set, as the keys of a spec. */
    public static Map<String, Object> keys(@Nullable String home, @Nullable String survive) {
        Map<String, Object> keys = new LinkedHashMap<>();
        Optional.ofNullable(home).ifPresent(region -> keys.put(Declaration.HOME, region));
        Optional.ofNullable(survive).ifPresent(goal -> keys.put(Declaration.SURVIVE, goal));
        return keys;
    }
}
