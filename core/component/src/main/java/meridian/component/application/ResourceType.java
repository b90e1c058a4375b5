package meridian.component.application;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.Address;

/**
 * A component's section of an application file. It runs in the command's process, and uses the component's API.
 *
 * <p>Errors are a {@link meridian.command.Failure} or an {@link IllegalArgumentException}, with one problem per line. A problem may
 * begin with {@code line N:}, which refers to {@link Declaration#yaml}.
 *
 * @param <S> a resource's settings. Converted to JSON with keys in kebab case, they are what the file has
 */
public interface ResourceType<S> {
    FileSection section();

    /** Returns the JSON schema of one resource. */
    ObjectNode schema();

    /** Returns why the name is invalid. This is separate from {@link #parse}, so that a wrong name and wrong keys are both reported. */
    default Optional<String> nameProblem(String name) {
        return Optional.empty();
    }

    S parse(Declaration declaration);

    /**
     * @param path of its key in the declaration
     * @param shared whether the nodes of a host all listen on it, without their {@link meridian.component.PortOffset}
     */
    record Port(List<String> path, Address address, boolean udp, boolean shared) {}

    /** Returns the ports that the nodes open for the resource; 0 is ignored. The declaration may be invalid. */
    default List<Port> ports(Declaration declaration) {
        return List.of();
    }

    default Optional<Quota> quota(ApplyContext context) {
        return Optional.empty();
    }

    /** Returns the names of the resources in the cluster, without internal ones. */
    Set<String> names(ApplyContext context);

    /** Returns the current settings of an existing resource. */
    S get(ApplyContext context, String name);

    /** Returns the keys that cannot change once the resource exists. */
    default Set<String> immutableKeys() {
        return Set.of();
    }

    /** Finds the errors that need the cluster, before any resource is changed. */
    default void check(ApplyContext context, String name, Optional<S> current, S wanted) {}

    /**
     * Creates or changes a resource. If it is interrupted, {@link #get} must differ from {@code wanted}, or the cluster must finish
     * the change.
     */
    void apply(ApplyContext context, String name, Optional<S> current, S wanted);

    void delete(ApplyContext context, String name);

    /** Returns what the application's role may do with the resource, such as {@code readwrite topic orders}. */
    default List<String> grants(String name) {
        return List.of();
    }

    /** Adds what its resources need to the component's section of a development node that only this machine reaches. */
    default void configureDev(ObjectNode section) {}
}
