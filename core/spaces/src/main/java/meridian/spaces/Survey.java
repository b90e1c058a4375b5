package meridian.spaces;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Authorizer;

/**
 * One node's current view of the spaces and the regions.
 *
 * @param spaces the default one first
 */
public record Survey(List<SpaceStatus> spaces, List<Region> regions) {
    /** @param roundTripMillis the minimum for each region that it reaches */
    public record Region(String name, int nodes, int up, Map<String, Double> roundTripMillis) {}

    public Optional<SpaceStatus> space(String name) {
        return spaces.stream().filter(space -> space.name().equals(name)).findFirst();
    }

    /** Returns whether the nodes that respond have announced their regions, which they do shortly after their first start. */
    public boolean knowsRegions() {
        return spaces.getFirst()
                .group()
                .nodes(each -> each.ready() && each.region().isEmpty())
                .isEmpty();
    }

    Survey visibleTo(Authorizer user) {
        return new Survey(
                spaces.stream()
                        .filter(space -> Spaces.isVisible(space.name(), user))
                        .map(space -> user.isUnlimited() ? space : space.withoutKeys())
                        .toList(),
                regions);
    }
}
