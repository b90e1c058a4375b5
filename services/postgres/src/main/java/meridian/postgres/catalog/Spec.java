package meridian.postgres.catalog;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import org.jspecify.annotations.Nullable;

/**
 * What a user can set for a database.
 *
 * @param parameters of PostgreSQL
 * @param retentionMillis how far back it can be restored; 0 for no backups
 * @param extensions those that the node has created in it; null for none
 */
public record Spec(
        String home,
        Survival survival,
        Map<String, String> parameters,
        long backupIntervalMillis,
        long retentionMillis,
        @Nullable List<String> extensions) {
    public static Spec usual(String home, Survival survival) {
        return new Spec(
                home,
                survival,
                Map.of(),
                Duration.ofDays(1).toMillis(),
                Duration.ofDays(7).toMillis(),
                null);
    }

    public VoterPlacement placement() {
        return new VoterPlacement(home, survival);
    }

    public Spec withHome(String region) {
        return placed(region, survival);
    }

    public Spec placed(String region, Survival goal) {
        return new Spec(region, goal, parameters, backupIntervalMillis, retentionMillis, extensions);
    }

    public Spec withExtensions(@Nullable List<String> names) {
        return new Spec(home, survival, parameters, backupIntervalMillis, retentionMillis, names);
    }
}
