package meridian.api;

import java.util.Optional;
import java.util.Set;
import meridian.cluster.Residency;
import meridian.cluster.ResourceId;

/**
 * The creation or the update of a resource.
 *
 * @param current empty for a creation
 * @param placed whether the user has chosen {@code home} or {@code survive}. If not, they are defaults, which a resource may ignore
 * @param declared the {@link ResourceKind#id ids} of the resources in the same application file, which may not exist yet
 * @param accounts the users that the application file creates
 * @param residency the wanted one. It is stored after {@link Resource#check}, and before {@link Resource#apply}
 */
public record Change<S>(
        String name,
        Optional<S> current,
        S wanted,
        boolean placed,
        Set<ResourceId> declared,
        Set<String> accounts,
        Residency residency) {
    /** Creates the change of a resource that has no residency. */
    public Change(
            String name,
            Optional<S> current,
            S wanted,
            boolean placed,
            Set<ResourceId> declared,
            Set<String> accounts) {
        this(name, current, wanted, placed, declared, accounts, Residency.ANYWHERE);
    }
}
