package meridian.component;

import java.util.List;
import java.util.stream.Stream;
import meridian.access.Permission;

/** The kinds of resources that a node checks permissions on. A grant on any other kind would have no effect. */
public record ResourceKinds(List<String> kinds) {
    public static ResourceKinds of(Stream<Component<?>> components) {
        Stream<String> declared = components.flatMap(component -> component.resourceKinds().stream());
        return new ResourceKinds(
                Stream.concat(Stream.of(Permission.KEYS), declared).sorted().toList());
    }

    public boolean contains(String kind) {
        return kinds.stream()
                .anyMatch(each -> each.endsWith(":") ? kind.startsWith(each) && !kind.equals(each) : kind.equals(each));
    }

    @Override
    public String toString() {
        return String.join(", ", kinds).replace(":", ":NAME");
    }
}
