package meridian.component.application;

import java.util.Optional;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Command mixin with {@code home} and {@code survive}, which mean the same as in an application file. */
public final class PlacementOptions {
    @Option(names = "--home", paramLabel = "REGION", description = "The region of its leader or primary.")
    private @Nullable String home;

    @Option(names = "--survive", paramLabel = "FAILURE", description = "The failure to survive: region, zone or none.")
    private @Nullable String survive;

    public boolean isGiven() {
        return home != null || survive != null;
    }

    public Optional<String> home() {
        return Optional.ofNullable(home);
    }

    public Optional<Survival> survival() {
        if (survive != null && !Declaration.SURVIVAL.choices().contains(survive)) {
            throw new Failure("--survive: '" + survive + "' is not " + Declaration.SURVIVAL.expects() + ".");
        }
        return Optional.ofNullable(survive).map(Survival::parse);
    }

    /** Adds the defaults, and refuses a placement for which the cluster lacks nodes. */
    public VoterPlacement resolve(ClusterConnection cluster) {
        ApplicationApi.Sites sites = ApplicationApi.awaitSites(cluster);
        VoterPlacement placement = new VoterPlacement(
                home().orElse(sites.localRegion()), survival().orElse(Survival.defaultFor(sites.members())));
        placement.lack(sites.announced()).ifPresent(lack -> {
            throw new Failure("--home " + placement.home() + " --survive "
                    + placement.survival().word() + " is not possible: " + lack + ".");
        });
        return placement;
    }
}
