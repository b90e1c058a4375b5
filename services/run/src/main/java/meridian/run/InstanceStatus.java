package meridian.run;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Kind;
import org.jspecify.annotations.Nullable;

/**
 * An instance, as its runtime reports it.
 *
 * @param node the machine on which it runs
 * @param pid only for people to find it there; 0 if it is unknown
 * @param cpuPercent null unless it was requested and has been measured
 * @param error its last failure, until it has run for a while. It has nothing of its output, and so may be stored
 * @param release of its application; null for other targets, and until its node has reported it
 */
public record InstanceStatus(
        String id,
        String node,
        Phase phase,
        int port,
        long pid,
        int restarts,
        @Nullable Double cpuPercent,
        String error,
        @Nullable Integer release,
        @Nullable String address) {
    public enum Phase {
        /** Its node has not reported it. */
        PENDING,
        STARTING,
        READY,
        UNHEALTHY,
        /** It has failed, and waits for its restart. */
        BACK_OFF,
        DRAINING,
        STOPPED;

        @JsonValue
        public String label() {
            return Kind.written(this);
        }
    }

    /** Returns the instance that explains a crash loop. */
    public static Optional<InstanceStatus> firstCrashing(List<InstanceStatus> instances) {
        return instances.stream()
                .filter(each -> !each.error.isEmpty() && each.phase != Phase.DRAINING)
                .findFirst();
    }

    public static InstanceStatus withoutProcess(String id, String node, Phase phase) {
        return new InstanceStatus(id, node, phase, 0, 0, 0, null, "", null, null);
    }
}
