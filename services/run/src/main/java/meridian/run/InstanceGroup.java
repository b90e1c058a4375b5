package meridian.run;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import meridian.cluster.Table;

/** The instances of a group in one region. One controller at a time calls both methods, in rounds. */
public interface InstanceGroup {
    /** @param withCpu whether to measure the instances' use of the processor */
    Observation observe(boolean withCpu);

    /**
     * Moves the group from its last observation towards this size and its {@link InstanceSet}. The runtime places the
     * instances, replaces outdated ones in turn, and restarts those that fail.
     *
     * @param max which a replacement does not exceed, except by one instance of an application's service
     * @param fence commits writes to the system state, or throws if the caller is no longer the controller. It must be
     *     passed before any change
     */
    void scale(int size, int max, Consumer<Consumer<Table.Txn>> fence);

    /**
     * @param size the number of instances that it is set to, without a canary
     * @param cpuPercent the sum over the instances, if it has been measured
     */
    record Observation(
            int size, int ready, OptionalDouble cpuPercent, Optional<Notice> notice, List<InstanceStatus> instances) {}

    /** Says why the group is not as wanted. Its reason has nothing of the processes' output, and so may be stored. */
    record Notice(Type type, String reason) {
        public enum Type {
            CRASH_LOOP,
            UPDATING,
            NO_ROOM,
            NO_VOLUME
        }
    }
}
