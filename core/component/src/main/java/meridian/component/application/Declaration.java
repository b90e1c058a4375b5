package meridian.component.application;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.server.config.YamlTree;

/**
 * One resource of an application file.
 *
 * @param inherited the application's placement
 * @param sites of the cluster's members
 */
public record Declaration(String name, Map<String, Object> settings, VoterPlacement inherited, List<Site> sites) {
    public static final String HOME = "home";
    public static final String SURVIVE = "survive";
    public static final Kind<Survival> SURVIVAL = new Kind<>(
            "one of region, zone, none",
            "none",
            "string",
            List.of("region", "zone", "none"),
            word -> {
                require(!word.equals(Survival.NODE.word()), "is for internal spaces");
                return Survival.parse(word);
            },
            "");

    private static final Declaration EXAMPLE =
            new Declaration("", Map.of(), new VoterPlacement("", Survival.NONE), List.of());

    /** Reads the keys of a resource besides {@code home} and {@code survive}. */
    public interface Reader<S> {
        S read(Fields fields, VoterPlacement placement);
    }

    public static ObjectNode schema(Reader<?> reader, String title) {
        return Description.of(fields -> reader.read(fields, EXAMPLE.placement(fields)), title);
    }

    /** For a resource that also has a file of its own, which includes its name. */
    public static ObjectNode withoutName(ObjectNode schema) {
        schema.withObjectProperty("properties").remove("name");
        schema.withArray("required").removeIf(key -> key.asText().equals("name"));
        return schema;
    }

    public static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** The key to change if the cluster lacks nodes for the placement. */
    public static String keyAtFault(VoterPlacement placement, List<Site> sites) {
        return sites.stream().map(Site::region).anyMatch(placement.home()::equals) ? SURVIVE : HOME;
    }

    public Declaration with(Map<String, Object> others) {
        return new Declaration(name, others, inherited, sites);
    }

    public String yaml() {
        return YamlTree.write(settings);
    }

    public <S> S read(Reader<S> reader) {
        return draft(reader).orThrow();
    }

    public <S> Draft<S> draft(Reader<S> reader) {
        return ConfigFile.draftUntrusted(yaml(), fields -> reader.read(fields, placement(fields)));
    }

    private VoterPlacement placement(Fields fields) {
        VoterPlacement own = new VoterPlacement(
                fields.optional(HOME, Kinds.NAME, "Overrides the application's.")
                        .orElse(inherited.home()),
                fields.optional(SURVIVE, SURVIVAL, "Overrides the application's.")
                        .orElse(inherited.survival()));
        // A problem with the application's placement is reported only once.
        own.lack(sites).ifPresent(problem -> fields.check(own.equals(inherited), keyAtFault(own, sites), problem));
        return own;
    }
}
