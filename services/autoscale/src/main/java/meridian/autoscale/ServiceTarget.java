package meridian.autoscale;

import java.util.List;
import meridian.autoscale.spec.Target;
import meridian.run.InstanceSet;

/**
 * The target of an application's service.
 *
 * @param name its {@link GroupName}
 *
 * @param regions the first also serves the regions without instances
 */
public record ServiceTarget(String name, ServicePolicy policy, List<InstanceSet> regions) {

    Target target() {
        return Target.ofService(name, policy.policy(), regions.getFirst().process());
    }

    List<String> regionNames() {
        return regions.stream().map(InstanceSet::region).toList();
    }
}
