package meridian.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import meridian.server.Json;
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
    public static ObjectNode keys(@Nullable String home, @Nullable String survive) {
        ObjectNode keys = Json.object().put(Declaration.HOME, home).put(Declaration.SURVIVE, survive);
        return keys.removeNulls();
    }
}
