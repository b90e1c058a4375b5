package meridian.component.api;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.cluster.Residency;
import meridian.cluster.Site;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** Reads and writes a {@link Residency} as the keys of an application or a resource. */
public final class ResidencyKeys {
    public static final String REGIONS = "residency";
    private static final String STRICT = "residency-strict";
    private static final String EXPORTS = "residency-exports";
    public static final Set<String> ALL = Set.of(REGIONS, STRICT, EXPORTS);

    private static final String ANYWHERE = Residency.ANYWHERE.describe();
    private static final Kind<String> ID = Kind.of("a resource, such as topics/totals", "topics/totals", text -> {
        Declaration.require(text.matches("[a-z-]+/\\S{1,250}"), "is not the kind of a resource, a slash and its name");
        return text;
    });

    private ResidencyKeys() {}

    /** Reads the keys. Those that are missing have the inherited values. */
    public static Residency read(Fields fields, Residency inherited) {
        List<String> regions =
                fields.values(REGIONS, Kinds.NAME, "The only regions that may store its content, or `anywhere`.");
        Optional<Boolean> strict = fields.optional(
                STRICT,
                Kinds.YES_OR_NO,
                "Nodes in other regions refuse its clients, instead of forwarding their requests.");
        List<String> exports = fields.values(
                EXPORTS,
                ID,
                "The less restricted resources that its content may be copied into, such as topics/totals.");
        if (regions.contains(ANYWHERE)) {
            fields.check(regions.size() == 1, REGIONS, "write either regions or " + ANYWHERE);
            return Residency.ANYWHERE;
        }
        Residency own = new Residency(
                regions.isEmpty() ? inherited.regions() : regions,
                strict.orElse(inherited.strict()),
                exports.isEmpty() ? inherited.exports() : exports);
        fields.check(
                own.restricts() || own.equals(Residency.ANYWHERE),
                own.strict() ? STRICT : EXPORTS,
                "this needs the key " + REGIONS);
        return own;
    }

    public static Map<String, Object> write(Residency residency) {
        Map<String, Object> keys = new LinkedHashMap<>();
        keys.put(REGIONS, residency.regions());
        keys.put(STRICT, Boolean.toString(residency.strict()));
        keys.put(EXPORTS, residency.exports());
        keys.values().removeAll(List.of(List.of(), "false"));
        return keys;
    }

    /** Returns a message about a newly allowed region that has no node, and so is probably misspelled. */
    public static Optional<String> unknownRegion(Residency wanted, Residency current, List<Site> sites) {
        List<String> known =
                sites.stream().map(Site::region).distinct().sorted().toList();
        return wanted.regions().stream()
                .filter(region -> !known.contains(region) && !current.regions().contains(region))
                .findFirst()
                .map(region -> "no node is in " + region + ": the regions are " + String.join(", ", known));
    }

    /** Returns a message if a file would end a residency only because it does not mention it. */
    public static Optional<String> implicitRemoval(Residency current, Residency wanted, boolean isWritten) {
        return Optional.of("it has the residency " + current.describe() + ": write that, or remove it with `residency: "
                        + ANYWHERE + "`")
                .filter(_ -> current.restricts() && !wanted.restricts() && !isWritten);
    }
}
