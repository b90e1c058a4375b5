package meridian.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.Site;
import meridian.server.Json;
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
    private static final Kind<ResourceId> ID = Kind.of("a resource, such as topics/totals", "topics/totals", text -> {
        Declaration.require(text.matches("[a-z-]+/\\S{1,250}"), "is not the kind of a resource, a slash and its name");
        return ResourceId.parse(text);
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
        List<ResourceId> exports = fields.values(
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

    /** Returns the keys that differ from their defaults, in the form of {@link Tree#json}. */
    public static ObjectNode write(Residency residency) {
        ObjectNode keys = Json.object();
        if (!residency.regions().isEmpty()) {
            keys.set(REGIONS, Json.tree(residency.regions()));
        }
        if (residency.strict()) {
            keys.put(STRICT, "true");
        }
        if (!residency.exports().isEmpty()) {
            keys.set(EXPORTS, Json.tree(residency.exports()));
        }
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
        if (isWritten || wanted.restricts() || !current.restricts()) {
            return Optional.empty();
        }
        return Optional.of("it has the residency " + current.describe() + ": write that, or remove it with `residency: "
                + ANYWHERE + "`");
    }
}
