package meridian.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.access.Permission;
import meridian.base.Address;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.server.Refusal;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Tree;
import org.jspecify.annotations.Nullable;

/**
 * Declares a kind of resource. Its endpoints, their OpenAPI schemas, its commands and its section of application files are derived from
 * this. It needs no running node; {@link Resource} is the part that does.
 *
 * @param <S> the spec: what the user sets. As JSON with keys in kebab case, it is what {@link #read} reads
 * @param <T> the status: what the node observes
 */
public abstract class ResourceKind<S, T> {
    private final String plural;
    private final String noun;
    private final String permission;
    private final Class<T> status;

    /** Says whether a resource holds data, which decides how it may be deleted. */
    public enum Content {
        /** It holds data, so deleting it needs a confirmation, and {@code apply} does so only on request. */
        DATA,
        /** It is only a definition, which {@code apply} deletes when it leaves the file. */
        STATELESS,
        /** It is a definition of which an application has one, with the application's name. */
        SINGLE,
        /** An application has one, with the application's name. It holds data, so deleting it needs a confirmation. */
        SINGLE_DATA,
        /** As {@link #SINGLE}, but its keys are sections of the file, and its resource is {@link Releases}. */
        RELEASE
    }

    /** The status of a resource about which there is nothing to observe. */
    public record NoStatus() {}

    /**
     * A port that the nodes open for a resource.
     *
     * @param path of its key in the spec, such as {@code listeners.web.address}
     * @param shared whether the nodes of a host all listen on it, without their offsets
     */
    public record Port(String path, Address address, boolean udp, boolean shared) {}

    /**
     * @param plural its path in the API
     * @param noun for one resource, in messages
     * @param permission its kind in {@code role grant --on}; empty if there is none
     */
    protected ResourceKind(String plural, String noun, String permission, Class<T> status) {
        this.plural = plural;
        this.noun = noun;
        this.permission = permission;
        this.status = status;
    }

    public final String plural() {
        return plural;
    }

    public final String noun() {
        return noun;
    }

    public final String permission() {
        return permission;
    }

    public final Class<T> status() {
        return status;
    }

    public abstract Content content();

    /**
     * Reads a spec. Its schema, and so the options of the commands, come from this code.
     *
     * @param declaration reads {@code home} and {@code survive}, for a resource that has them
     */
    protected abstract S read(Fields fields, Declaration declaration);

    public S parse(Declaration declaration) {
        return draft(declaration).orThrow();
    }

    /** Parses a declaration that may be invalid. */
    protected final Draft<S> draft(Declaration declaration) {
        // The parser would look for variables in a secret, and could quote it in an error.
        return ConfigFile.draft(declaration.settings().without(secretKeys()), fields -> read(fields, declaration));
    }

    /** Returns the JSON schema of a spec. */
    public ObjectNode schema() {
        return Description.of(fields -> read(fields, Declaration.EXAMPLE), "A " + noun);
    }

    /** Returns its key in application files. */
    public String section() {
        return plural;
    }

    /** Returns the sections of other kinds that a {@link Content#RELEASE} refers to. Its declaration has those too. */
    public List<String> referencedSections() {
        return List.of();
    }

    /** Returns the keys at the top of application files that it reads. */
    public final List<String> sections() {
        return content() == Content.RELEASE
                ? schema().path("properties")
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .toList()
                : List.of(section());
    }

    /** Returns whether an application has one resource of the kind, with the application's name. */
    public final boolean isSingle() {
        return content() != Content.DATA && content() != Content.STATELESS;
    }

    public final boolean holdsData() {
        return content() == Content.DATA || content() == Content.SINGLE_DATA;
    }

    /**
     * Runs in the command that sends an application file. It uploads the local files that its sections name, and returns a text in which
     * they name the uploads instead. The text may be invalid.
     */
    public String upload(String yaml, LocalFiles files) {
        return yaml;
    }

    /** Returns why no resource can be created with this name. */
    public Optional<String> nameProblem(String name) {
        return Optional.empty();
    }

    /** Returns the keys that cannot change once the resource exists. */
    public Set<String> immutableKeys() {
        return Set.of();
    }

    /** Returns the keys that are used only for the creation, and are not stored. */
    public Set<String> creationKeys() {
        return Set.of();
    }

    /** Returns the keys that are stored, but never returned. An update without one keeps its value. */
    public Set<String> secretKeys() {
        return Set.of();
    }

    /** Returns whether a {@code PUT} has an effect even if the stored keys stay the same. By default it has if it sets a secret. */
    public boolean appliesUnchanged(S wanted) {
        return secretKeys().stream().anyMatch(Specs.tree(wanted)::has);
    }

    /** Returns the ports that the nodes open for the resource; 0 is ignored. The declaration may be invalid. */
    public List<Port> ports(Declaration declaration) {
        return List.of();
    }

    /** Returns the {@link #id ids} of the resources that this one consists of. An application file cannot declare them separately. */
    public List<ResourceId> parts(String name) {
        return List.of();
    }

    /** Returns whether its resources take the {@link ResidencyKeys}. Those are stored apart from the spec. */
    public boolean hasResidency() {
        return false;
    }

    /** Returns the ids that share the resource's residency, which may be prefixes. */
    public List<ResourceId> residencyParts(String name) {
        return parts(name);
    }

    /** Returns what an application's role may do with the resource. */
    public List<ResourceGrant> grants(String name) {
        return List.of();
    }

    /** Returns a grant whose permission has the name of the resource. */
    public final ResourceGrant grant(Permission.Action action, String name) {
        return new ResourceGrant(action, id(name), permission, name);
    }

    /**
     * Returns a sentence on why a new resource cannot be used yet; {@code create} and {@code apply} wait until there is none.
     *
     * @throws Refusal if waiting will not help
     */
    public Optional<String> pending(T observed) {
        return Optional.empty();
    }

    /** Returns whether even reading it may have to wait until its component has started. */
    public boolean startsAtFirstUse() {
        return false;
    }

    /**
     * Adds what its resources need to the configuration of a development node that only this machine reaches.
     *
     * @param folder of the application file
     */
    public void configureDev(ObjectNode configuration, Path folder) {}

    public final ResourceType type() {
        return new ResourceType(section());
    }

    /** Returns a resource's id, such as {@code topics/orders}. */
    public final ResourceId id(String name) {
        return type().id(name);
    }

    /** Returns a resource's name in messages, such as {@code topic "orders"}. */
    public final String label(String name) {
        String kind = switch (content()) {
            case DATA, STATELESS -> noun;
            case SINGLE_DATA -> noun + " of";
            case SINGLE, RELEASE -> plural + " of";
        };
        return kind + " \"" + name + "\"";
    }

    /** Returns the keys of a spec that the API returns, in the form of {@link Tree#json}. */
    public final ObjectNode keys(S spec) {
        return Tree.of(Specs.tree(spec))
                .without(creationKeys())
                .without(secretKeys())
                .object();
    }

    /** Returns the problems of the immutable keys that differ, by key. */
    public final Map<String, String> conflicts(S current, S wanted) {
        ObjectNode next = keys(wanted);
        Map<String, String> conflicts = new LinkedHashMap<>();
        keys(current).forEachEntry((key, value) -> {
            if (immutableKeys().contains(key) && !value.equals(next.get(key))) {
                conflicts.put(
                        key,
                        "is " + (value.isTextual() ? value.asText() : value)
                                + " in the cluster, and cannot be changed");
            }
        });
        return conflicts;
    }

    public final Item<T> item(String name, S spec, @Nullable T observed) {
        JsonNode keys = keys(spec);
        return new Item<>(name, keys, observed, Specs.version(keys));
    }
}
