package meridian.api;

import java.time.Duration;
import java.util.List;
import meridian.base.Poll;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.server.config.ConfigFile;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;

/**
 * The keys that a user has written for one resource: in an application file, or in a request.
 *
 * @param inherited its placement, unless it has its own {@code home} or {@code survive}
 * @param sites of the cluster's members
 * @param checksInherited whether to report it if the cluster lacks nodes for the inherited placement
 */
public record Declaration(
        String name, Tree settings, VoterPlacement inherited, List<Site> sites, boolean checksInherited) {
    public static final String HOME = "home";
    public static final String SURVIVE = "survive";

    public static final Kind<Survival> SURVIVAL =
            new Kind<>("one of region, zone, none", "none", "string", List.of("region", "zone", "none"), word -> {
                require(!word.equals(Survival.NODE.word()), "is for internal spaces");
                return Survival.parse(word);
            });

    static final Declaration EXAMPLE =
            new Declaration("", Tree.EMPTY, new VoterPlacement("", Survival.NONE), List.of(), false);

    private static final Duration SITES_TIMEOUT = Duration.ofSeconds(10);

    /** Declares a new resource outside an application. By default it is at home in this node's region. */
    public static Declaration ofNew(Cluster cluster, String name, Tree settings) {
        List<Site> sites = awaitSites(cluster);
        Residency residency = residency(settings, Residency.ANYWHERE).value();
        return new Declaration(
                name,
                settings,
                new VoterPlacement(residency.home(cluster.self().region()), Survival.defaultFor(sites, residency)),
                sites.stream().filter(site -> !site.region().isEmpty()).toList(),
                isPlaced(settings));
    }

    static boolean isPlaced(Tree settings) {
        return !settings.get(HOME).isNothing()
                || !settings.get(SURVIVE).isNothing()
                || residency(settings, Residency.ANYWHERE).value().restricts();
    }

    public static List<Site> sites(Cluster cluster) {
        return cluster.members().stream().map(ClusterMember::site).toList();
    }

    /** Nodes announce their sites shortly after their first start. */
    public static List<Site> awaitSites(Cluster cluster) {
        Poll.until(
                SITES_TIMEOUT,
                () -> sites(cluster).stream().noneMatch(site -> site.region().isEmpty()));
        return sites(cluster);
    }

    /** Returns a goal as a user would write it. Users cannot write {@code node}, which stands for the best that the members allow. */
    public static String written(Survival goal, Cluster cluster) {
        if (goal != Survival.NODE) {
            return goal.word();
        }
        List<Site> members = sites(cluster);
        return (members.size() < VoterPlacement.DOMAINS ? Survival.NONE : Survival.defaultFor(members)).word();
    }

    public static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Returns the key to change if the cluster lacks nodes for the placement. */
    public static String keyAtFault(VoterPlacement placement, List<Site> sites) {
        return placement.residency().allowed(sites).stream().map(Site::region).anyMatch(placement.home()::equals)
                ? SURVIVE
                : HOME;
    }

    public Declaration with(Tree others) {
        return new Declaration(name, others, inherited, sites, checksInherited);
    }

    /** Reads one of the {@link ResourceKind#secretKeys}, exactly as it was sent; empty if it was not. */
    public String secret(Fields fields, String key, String meaning) {
        var _ = fields.optional(key, Kinds.TEXT, meaning);
        Tree value = settings.get(key);
        fields.check(value.isValue() || value.isNothing(), key, key + " is not a text");
        return value.isValue() ? value.text() : "";
    }

    /** Returns the resource's own residency, or the inherited one. */
    public Draft<Residency> residency() {
        return residency(settings, inherited.residency());
    }

    private static Draft<Residency> residency(Tree settings, Residency inherited) {
        return ConfigFile.draft(settings.only(ResidencyKeys.ALL), fields -> ResidencyKeys.read(fields, inherited));
    }

    /** Reads the keys {@code home} and {@code survive}, and those of the residency. */
    public VoterPlacement placement(Fields fields) {
        VoterPlacement given = new VoterPlacement(
                        fields.optional(
                                        HOME,
                                        Kinds.NAME,
                                        "The region of its leader or primary (default: the application's, or the node's).")
                                .orElse(inherited.home()),
                        fields.optional(
                                        SURVIVE,
                                        SURVIVAL,
                                        "The failure to survive: region, zone or none (default: the application's, or the best).")
                                .orElse(inherited.survival()))
                .within(ResidencyKeys.read(fields, inherited.residency()));
        // A resource whose leaders are spread has no home, and needs one only when its residency changes.
        VoterPlacement own = given.home().isEmpty() && !given.equals(inherited)
                ? new VoterPlacement(given.residency().home(""), given.survival(), 0, given.residency())
                : given;
        boolean isPlaced = !own.home().isEmpty() || own.survival() != inherited.survival();
        boolean isChecked = checksInherited || !own.equals(inherited);
        if (isPlaced && isChecked) {
            own.lack(sites).ifPresent(problem -> fields.check(false, keyAtFault(own, sites), problem));
        }
        return own;
    }
}
