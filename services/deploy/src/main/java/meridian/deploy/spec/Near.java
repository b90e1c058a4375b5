package meridian.deploy.spec;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/**
 * Says that a service or a job follows the primary of a database. It is stored as JSON.
 *
 * @param regions those in which it may run
 */
public record Near(String database, List<String> regions) {
    static final String KEY = "near";
    static final String NONE = "none";

    static @Nullable Near read(Fields fields, List<String> regions) {
        String database = fields.optional(
                        KEY,
                        Kinds.matching("[a-z][a-z0-9_-]{0,39}", "the name of a database, or none", NONE),
                        "It runs in the region of this database's primary. Default: its database, unless it has the key regions.")
                .orElse(NONE);
        return database.equals(NONE) ? null : new Near(database, regions);
    }

    /** Returns the regions, with that of the primary first if it is one of them. */
    List<String> ordered(Function<String, Optional<String>> regionOfPrimary) {
        String wanted = regionOfPrimary.apply(database).orElse("");
        return regions.stream()
                .sorted(Comparator.comparing(region -> !region.equals(wanted)))
                .toList();
    }
}
