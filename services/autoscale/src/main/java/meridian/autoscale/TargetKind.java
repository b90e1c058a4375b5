package meridian.autoscale;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.EmbeddedFile;
import meridian.api.EmbeddedKind;
import meridian.autoscale.spec.Target;
import meridian.autoscale.spec.Workload;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.paxos.Content;
import meridian.server.Refusal;

/** Autoscaling targets as resources of the administration API. */
public final class TargetKind extends EmbeddedKind<ScaleApi.Regions> {
    public static final TargetKind KIND = new TargetKind();

    static final String REGIONS = "regions";

    private TargetKind() {
        super("targets", "target", Permissions.SCALE, ScaleApi.Regions.class);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    /** The target of a service has no valid name, so no user can declare or export it. */
    @Override
    public Optional<String> nameProblem(String name) {
        return name.matches(Target.NAME_PATTERN) ? Optional.empty() : Optional.of("is not " + Target.NAME.expects());
    }

    @Override
    public String section() {
        return "scale";
    }

    @Override
    public ObjectNode schema() {
        return withoutName(Target.schema());
    }

    /** An update outside an application inherits no home, and keeps the target's regions. */
    @Override
    public EmbeddedFile parse(Declaration declaration) {
        EmbeddedFile file = new EmbeddedFile(declaration.settings());
        Target target = Target.of(file.named(declaration.name()).settings());
        requireAllowed(target.regions(), declaration);
        return declaration.inherited().home().isEmpty()
                ? file
                : file.withDefault(REGIONS, regions(target, declaration.inherited(), declaration.sites()));
    }

    static List<String> regions(Target target, VoterPlacement placement, List<Site> sites) {
        return target.workload() instanceof Workload.Processes
                ? regionsOfProcesses(placement, sites)
                : List.of(placement.home());
    }

    /** Refuses regions that the residency of the application excludes. */
    public static void requireAllowed(Collection<String> regions, Declaration declaration) {
        Residency residency = declaration.inherited().residency();
        regions.forEach(region -> Refusal.unless(
                residency.allows(region),
                INVALID,
                "the region " + region + " is not in the application's residency: " + residency.describe()));
    }

    /** The home comes first, because the first region also serves those without instances. */
    public static List<String> regionsOfProcesses(VoterPlacement placement, List<Site> sites) {
        Stream<String> others = placement.survival() == Survival.REGION
                ? placement.residency().allowed(sites).stream()
                        .map(Site::region)
                        .sorted()
                : Stream.empty();
        return Stream.concat(Stream.of(placement.home()), others).distinct().toList();
    }

    @Override
    public void configureDev(ObjectNode configuration, Path folder) {
        configuration
                .withObjectProperty("autoscale")
                .withObjectProperty("process")
                .put("enabled", true);
    }
}
