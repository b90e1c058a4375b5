package meridian.node.application;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.api.Releases;
import meridian.api.ResidencyKeys;
import meridian.api.ResourceKind;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.Component;
import meridian.node.application.ApplicationApi.Application;
import meridian.server.Json;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/** Splits an application file into the declarations of its resources. */
public final class ApplicationFile {
    private static final Set<String> PLACEMENT_KEYS = Stream.concat(
                    Stream.of(Declaration.HOME, Declaration.SURVIVE, "regions"), ResidencyKeys.ALL.stream())
            .collect(Collectors.toUnmodifiableSet());

    private final Tree content;
    private final List<Site> sites;
    private final boolean singleNode;
    private final FileProblems problems = new FileProblems();
    private final String name;
    private final VoterPlacement placement;
    private final boolean grows;
    private final boolean hasValidName;
    private final boolean hasValidPlacement;

    private record Header(String name, Optional<String> home, Optional<Survival> survival, Residency residency) {
        static Header read(Fields fields, List<ResourceKind<?, ?>> kinds) {
            // Listed here so that a misspelled section gets a suggestion.
            kinds.forEach(kind -> kind.sections().forEach(section -> fields.optional(section, Kinds.TEXT, "")));
            return new Header(
                    fields.required("name", Releases.NAME, "The application's name."),
                    fields.optional(
                            Declaration.HOME,
                            Kinds.NAME,
                            "The region of its leaders and primaries (default: as it is, or at first the node's)."),
                    fields.optional(
                            Declaration.SURVIVE,
                            Declaration.SURVIVAL,
                            "The failure that it survives (default: as it is, or at first the best)."),
                    ResidencyKeys.read(fields, Residency.ANYWHERE));
        }
    }

    /**
     * @param region of the node that has received it
     * @param singleNode whether to ignore the file's placement
     */
    ApplicationFile(
            String yaml,
            List<Component<?>> components,
            List<Site> sites,
            String region,
            Inventory inventory,
            boolean singleNode) {
        List<ResourceKind<?, ?>> kinds = kindsAndRole(components);
        this.content = YamlText.parseUntrusted(yaml, problems::add);
        this.sites = sites;
        this.singleNode = singleNode;
        Tree top = content.without(
                kinds.stream().flatMap(kind -> kind.sections().stream()).toList());
        Draft<Header> given = ConfigFile.draft(top, fields -> Header.read(fields, kinds));
        given.problems().forEach(problems::add);
        this.name = top.get("name").text();
        Optional<Application> current = inventory.find(name);
        Residency residency = given.isValid(ResidencyKeys.REGIONS) ? given.value().residency : Residency.ANYWHERE;
        String home =
                given.value().home.or(() -> current.map(Application::home)).orElse(residency.home(region));
        boolean hasGrown = given.value().survival.isEmpty()
                && current.filter(Application::growsWithCluster).isPresent();
        Survival survival = given.value()
                .survival
                .or(() -> current.filter(_ -> !hasGrown).map(each -> Survival.parse(each.survive())))
                .orElse(
                        residency.restricts() && sites.size() > 1 && !hasGrown
                                ? Survival.defaultFor(sites, residency)
                                : bestSurvival(home, residency.allowed(sites)));
        this.placement = singleNode || !given.isValid(Declaration.HOME)
                ? new VoterPlacement(sites.getFirst().region(), Survival.NONE)
                : new VoterPlacement(home, survival).within(residency);
        this.grows = !singleNode && (hasGrown || survival == Survival.NODE);
        if (top.has(ResidencyKeys.REGIONS)
                && top.get(ResidencyKeys.REGIONS).elements().isEmpty()) {
            problems.add(top.get(ResidencyKeys.REGIONS), "name at least one region, or write anywhere");
        }
        Optional<String> lack = placement.lack(sites);
        lack.ifPresent(problem -> problems.add(top.get(Declaration.keyAtFault(placement, sites)), problem));
        this.hasValidName = given.isValid("name");
        this.hasValidPlacement = lack.isEmpty()
                && given.isValid(Declaration.HOME)
                && given.isValid(Declaration.SURVIVE)
                && given.isValid(ResidencyKeys.REGIONS);
        if (hasValidName && current.isEmpty()) {
            inventory
                    .sharingPrefixWith(name)
                    .ifPresent(other -> problems.add(
                            top.get("name"),
                            "an application owns the names that begin with its own and a dash, so this one would overlap with \""
                                    + other + "\""));
        }
    }

    /** Returns the name of an application's user and role. */
    public static String accountOf(String application) {
        return Releases.ACCOUNT_PREFIX + application;
    }

    /** Never returns {@code NONE}: what begins on too few nodes gets its replicas when more join. */
    static Survival bestSurvival(String home, List<Site> sites) {
        return Stream.of(Survival.REGION, Survival.ZONE)
                .filter(each -> new VoterPlacement(home, each).lack(sites).isEmpty())
                .findFirst()
                .orElse(Survival.NODE);
    }

    static List<ResourceKind<?, ?>> kindsOf(List<Component<?>> components) {
        return components.stream().flatMap(each -> each.resources().stream()).toList();
    }

    static List<ResourceKind<?, ?>> kindsAndRole(List<Component<?>> components) {
        return Stream.concat(kindsOf(components).stream(), Stream.of(new AccountKind(components, List.of())))
                .toList();
    }

    /** Returns the JSON schema of application files. */
    public static ObjectNode schema(List<Component<?>> components) {
        List<ResourceKind<?, ?>> kinds = kindsAndRole(components);
        ObjectNode schema = Description.of(fields -> Header.read(fields, kinds), "Meridian application");
        for (ResourceKind<?, ?> kind : kinds) {
            ObjectNode one = kind.schema().without("$schema");
            ObjectNode sections = schema.withObjectProperty("properties");
            if (kind.content() == ResourceKind.Content.RELEASE) {
                sections.setAll(one.withObjectProperty("properties"));
            } else {
                sections.set(
                        kind.section(),
                        kind.isSingle()
                                ? one
                                : Json.object().put("type", "object").set("additionalProperties", one));
            }
        }
        return schema;
    }

    /** Returns the node of a resource, even if the file does not have it. */
    Tree nodeOf(ResourceKind<?, ?> kind, String name) {
        return switch (kind.content()) {
            case RELEASE -> content;
            case SINGLE, SINGLE_DATA -> content.get(kind.section());
            case DATA, STATELESS -> content.get(kind.section()).get(name);
        };
    }

    /** Returns the node of a key at the top of the file. */
    Tree nodeOf(String key) {
        return content.get(key);
    }

    String name() {
        return name;
    }

    Residency residency() {
        return placement.residency();
    }

    /** Returns whether the application has the key {@code residency}, and it is not ignored. */
    boolean statesResidency() {
        return !singleNode && !content.get(ResidencyKeys.REGIONS).isNothing();
    }

    FileProblems problems() {
        return problems;
    }

    /** Without it, the application's own resources and ports would seem to be another's. */
    boolean hasValidName() {
        return hasValidName;
    }

    /** Without it, comparing settings with the cluster would report misleading problems. */
    boolean hasValidPlacement() {
        return hasValidPlacement;
    }

    Application application(Set<ResourceId> resources) {
        return new Application(name, placement.home(), placement.survival(), resources, grows);
    }

    /** The existing resources of an application that grows with the cluster add replicas by themselves, so the file leaves that to them. */
    Declaration asGrown(Declaration declared, JsonNode current) {
        if (!grows || !current.has(Declaration.SURVIVE)) {
            return declared;
        }
        Survival now = Survival.parse(current.get(Declaration.SURVIVE).asText());
        return new Declaration(
                declared.name(),
                declared.settings(),
                new VoterPlacement(placement.home(), now).within(residency()),
                sites,
                false);
    }

    List<Declaration> declarations(ResourceKind<?, ?> kind) {
        if (kind.content() == ResourceKind.Content.RELEASE) {
            return List.of(new Declaration(name, sections(kind), placement, sites, false));
        }
        Tree section = content.get(kind.section());
        if (kind.isSingle()) {
            // As a database does, a resource with data needs no keys.
            boolean isDeclared = !section.isNothing()
                    || kind instanceof AccountKind
                    || (kind.holdsData() && content.has(kind.section()));
            return isDeclared ? List.of(declare(name, section)) : List.of();
        }
        requireGroup(section);
        List<Declaration> all = new ArrayList<>();
        section.entries().forEach((key, settings) -> {
            if (settings.has("name")) {
                problems.add(settings.get("name"), "its key is its name: remove the key name");
            }
            all.add(declare(key, settings.isGroup() ? settings.without(Set.of("name")) : settings));
        });
        return List.copyOf(all);
    }

    private Tree sections(ResourceKind<?, ?> kind) {
        Tree sections = content.only(kind.sections());
        if (singleNode) {
            for (Tree section : sections.entries().values()) {
                if (section.isGroup()) {
                    sections = sections.with(section.map(each -> each.isGroup() ? each.without(PLACEMENT_KEYS) : each));
                }
            }
        }
        for (Tree referenced : content.only(kind.referencedSections()).entries().values()) {
            sections = sections.with(referenced);
        }
        return sections;
    }

    private Declaration declare(String name, Tree settings) {
        requireGroup(settings);
        return new Declaration(name, settings.without(singleNode ? PLACEMENT_KEYS : Set.of()), placement, sites, false);
    }

    private void requireGroup(Tree node) {
        if (!node.isGroup() && !node.isNothing()) {
            problems.add(node, "expected a group of keys");
        }
    }
}
