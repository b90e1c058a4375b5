package meridian.postgres.catalog;

import java.time.Duration;
import java.util.Map;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;

/**
 * What a user can set for a database.
 *
 * @param parameters of PostgreSQL
 * @param retentionMillis how far back it can be restored; 0 for no backups
 */
public record Spec(
        String home,
        Survival survival,
        Map<String, String> parameters,
        long backupIntervalMillis,
        long retentionMillis) {
    public static Spec usual(String home, Survival survival) {
        return new Spec(
                home,
                survival,
                Map.of(),
                Duration.ofDays(1).toMillis(),
                Duration.ofDays(7).toMillis());
    }

    public VoterPlacement placement() {
        return new VoterPlacement(home, survival);
    }

    public Spec withHome(String region) {
        return new Spec(region, survival, parameters, backupIntervalMillis, retentionMillis);
    }
}
