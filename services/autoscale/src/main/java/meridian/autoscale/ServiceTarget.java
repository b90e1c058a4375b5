package meridian.autoscale;

import java.util.List;
import meridian.autoscale.spec.ProcessTemplate;
import meridian.autoscale.spec.Target;
import org.jspecify.annotations.Nullable;

/**
 * The target of an application's service. During a rollout its regions run different processes.
 *
 * @param name {@code APPLICATION.SERVICE}
 * @param policy the keys of a target file that decide the size
 * @param regions the first also serves the regions without instances
 */
public record ServiceTarget(String name, String policy, List<Region> regions) {
    /** @param canary of which the region runs one instance, besides those that the policy wants */
    public record Region(
            String name, ProcessTemplate process, @Nullable ProcessTemplate canary) {}

    /** Returns the name of a service's target, which is also that of the log of a service or a job. */
    public static String nameOf(String application, String service) {
        return application + "." + service;
    }

    public static boolean isOne(String target) {
        return target.contains(".");
    }

    Target target() {
        return Target.ofService(name, policy, regions.getFirst().process);
    }

    List<String> regionNames() {
        return regions.stream().map(Region::name).toList();
    }
}
