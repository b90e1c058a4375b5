package meridian.node.application;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import meridian.cluster.ResourceId;
import meridian.node.application.ApplicationApi.Application;
import meridian.server.Refusal;

/** Says which resources belong to which application. All applications are in one row, so that no two can claim the same resource. */
record Inventory(List<Application> applications) {
    static Inventory of(Optional<Application[]> row) {
        return new Inventory(row.map(Arrays::asList).orElse(List.of()));
    }

    Optional<Application> find(String name) {
        return applications.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    /** Returns an application whose prefix, such as {@code shop-}, would include names of this one, or the reverse. */
    Optional<String> sharingPrefixWith(String name) {
        return applications.stream()
                .map(Application::name)
                .filter(other -> other.startsWith(name + "-") || name.startsWith(other + "-"))
                .findFirst();
    }

    Application[] without(String name) {
        return applications.stream().filter(each -> !each.name().equals(name)).toArray(Application[]::new);
    }

    Set<ResourceId> resourcesOf(String name) {
        return find(name).map(Application::resources).orElse(Set.of());
    }

    /** Returns the application other than this one that has the resource. */
    Optional<String> otherOwner(String name, ResourceId resource) {
        return applications.stream()
                .filter(each -> !each.name().equals(name) && each.resources().contains(resource))
                .map(Application::name)
                .findFirst();
    }

    /** Returns the next value of the row, after adding the application's resources to those that it has, or removing them. */
    Application[] changed(Application application, BiConsumer<Set<ResourceId>, Set<ResourceId>> change) {
        String name = application.name();
        Set<ResourceId> resources = new TreeSet<>(resourcesOf(name));
        change.accept(resources, application.resources());
        resources.forEach(
                id -> Refusal.unless(otherOwner(name, id).isEmpty(), REFUSED, id + " belongs to another application."));
        return Stream.concat(
                        applications.stream().filter(each -> !each.name().equals(name)),
                        Stream.of(application
                                .with(resources)
                                .createdAt(find(name).orElse(application).createdMillis())))
                .toArray(Application[]::new);
    }
}
