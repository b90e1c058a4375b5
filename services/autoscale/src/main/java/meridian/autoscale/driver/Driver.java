package meridian.autoscale.driver;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import meridian.cluster.Table;
import meridian.run.InstanceStatus;

/** Observes and changes the size of one workload in one region. Its controller calls both methods in each round. */
public interface Driver {
    Observation observe() throws IOException, InterruptedException;

    /** Moves the workload from its last observation towards this size. It must pass the fence before any change. */
    void apply(int size, Fence fence) throws IOException, InterruptedException;

    /**
     * @param size the number of instances that the workload is set to
     * @param utilization the sum of the instances' CPU usage or busy time, in percent
     * @param condition what only the driver knows
     */
    record Observation(
            int size,
            int ready,
            OptionalDouble utilization,
            Optional<Condition> condition,
            List<InstanceStatus> instances) {
        public Observation(int size, int ready, Optional<Condition> condition) {
            this(size, ready, OptionalDouble.empty(), condition, List.of());
        }
    }

    @FunctionalInterface
    interface Fence {
        /**
         * Commits the writes if this node is still the controller and no user has changed the target; otherwise it throws.
         *
         * @return a fencing token, greater than all earlier ones of this target and region
         */
        long commit(Consumer<Table.Txn> writes);

        default long pass() {
            return commit(_ -> {});
        }
    }
}
