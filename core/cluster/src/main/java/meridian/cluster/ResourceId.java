package meridian.cluster;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a resource in residencies, grants and applications. Only a {@link ResourceType} creates one.
 *
 * <p>As text it is {@code topics/orders}, or {@code staging:topics/orders} in another environment than the default one.
 * The environment comes first, because a name may contain any character.
 */
public final class ResourceId implements Comparable<ResourceId> {
    static final String DEFAULT_ENVIRONMENT = "";

    /** A name that ends with this stands for all names that begin with the rest. */
    static final String ANY = "*";

    private final String environment;
    private final ResourceType type;
    private final String name;

    ResourceId(String environment, ResourceType type, String name) {
        this.environment = environment;
        this.type = type;
        this.name = name;
    }

    /** Reads an id that was stored, or that a user has written. Its type may be one that does not exist. */
    @JsonCreator
    public static ResourceId parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 1) {
            return ResourceType.NONE.id(text);
        }
        int colon = text.lastIndexOf(':', slash - 2);
        ResourceType type = new ResourceType(text.substring(colon < 1 ? 0 : colon + 1, slash));
        return new ResourceId(
                colon < 1 ? DEFAULT_ENVIRONMENT : text.substring(0, colon), type, text.substring(slash + 1));
    }

    public ResourceType type() {
        return type;
    }

    public String name() {
        return name;
    }

    public boolean is(ResourceType wanted) {
        return type.equals(wanted);
    }

    /** Returns the id of the resource that has the same name in another environment. */
    public ResourceId in(String otherEnvironment) {
        return new ResourceId(otherEnvironment, type, name);
    }

    /** Returns whether it is the other id, or a {@link ResourceType#prefix prefix} of it. */
    public boolean covers(ResourceId other) {
        if (!type.equals(other.type) || !environment.equals(other.environment)) {
            return false;
        }
        return name.endsWith(ANY) ? other.name.regionMatches(0, name, 0, name.length() - 1) : name.equals(other.name);
    }

    @Override
    public int compareTo(ResourceId other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResourceId id
                && name.equals(id.name)
                && type.equals(id.type)
                && environment.equals(id.environment);
    }

    @Override
    public int hashCode() {
        return Objects.hash(environment, type, name);
    }

    @JsonValue
    @Override
    public String toString() {
        String local = is(ResourceType.NONE) ? name : type.word() + "/" + name;
        return environment.equals(DEFAULT_ENVIRONMENT) ? local : environment + ":" + local;
    }
}
