package meridian.deploy.state;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far the newest release has come.
 *
 * @param updated the regions that have been given the release, in this order
 * @param skipped the regions that had no live node, and were not waited for
 * @param failure why it is being rolled back
 * @param activity what it is waiting for, for people
 * @param failedProcess null unless one has caused the failure
 */
public record Rollout(
        Stage stage,
        List<String> updated,
        List<String> skipped,
        String failure,
        String activity,
        @Nullable FailedProcess failedProcess) {
    public enum Stage {
        /** The release commands run, one after the other. */
        COMMANDS,
        /** One new instance of each changed service runs beside the old ones. One that stops first is replaced in its first region. */
        CANARY,
        /** The instances are replaced, one region after the other. */
        REGIONS,
        /** The gateways get the new routes. */
        ROUTES,
        /** The previous release is restored in all regions at once. */
        ROLLBACK
    }

    public static Rollout at(Stage first) {
        return new Rollout(first, List.of(), List.of(), "", "", null);
    }

    public Rollout enter(Stage next) {
        return new Rollout(next, updated, skipped, failure, activity, failedProcess);
    }

    public Rollout update(String region) {
        return new Rollout(Stage.REGIONS, append(updated, region), skipped, failure, activity, failedProcess);
    }

    public Rollout skip(String region) {
        return new Rollout(stage, updated, append(skipped, region), failure, activity, failedProcess);
    }

    private static List<String> append(List<String> regions, String region) {
        return Stream.concat(regions.stream(), Stream.of(region)).toList();
    }

    public Rollout fail(String reason) {
        return fail(reason, null);
    }

    public Rollout fail(String reason, @Nullable FailedProcess process) {
        return new Rollout(Stage.ROLLBACK, updated, skipped, reason, activity, process);
    }

    public Rollout doing(String next) {
        return new Rollout(stage, updated, skipped, failure, next, failedProcess);
    }
}
