package meridian.chaos.load;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A workload: the clients of a round, and the checks of their history. */
public interface Workload extends AutoCloseable {
    String name();

    void start();

    /** Switches to fresh keys, so that one fault's unknown outcomes do not burden the search for the next. */
    default void refresh() {}

    /** Returns the time without faults that its checks need before each fault, and after the last one. */
    default Duration quietTime() {
        return Duration.ZERO;
    }

    /** Returns when everything has enough replicas to survive the next fault. */
    default void awaitReplicas() {}

    /** Returns when a write succeeds through this node of the majority, for a service that fails over later than the store. */
    default void awaitFailover(Endpoint node) {}

    /** Waits until a node is in the middle of its work, and returns that node; empty if all nodes are alike. */
    default Optional<Endpoint> awaitBusyNode() {
        return Optional.empty();
    }

    /** Tries to make this node the leader of a service that elects its own. */
    default void requestLeader(Endpoint node) {}

    /** Starts reads that are in flight to a node when a fault hits it. They terminate by themselves. */
    default List<Thread> race(Endpoint endpoint, String why) {
        return List.of();
    }

    /** Returns when the last client has its last response. All nodes must be serving. */
    void stop();

    /** Returns the operation counts so far. */
    Count count();

    List<Finding> verify(FinalState truth);

    /** Saves the clients' history for debugging. */
    void save(Path folder);

    /** Stops everything, in any state. */
    @Override
    void close();

    /**
     * Operation counts.
     *
     * @param operations that completed
     * @param unknown with an unknown outcome
     */
    record Count(long operations, long unknown) {
        public static final Count NOTHING = new Count(0, 0);

        public Count plus(Count more) {
            return new Count(operations + more.operations, unknown + more.unknown);
        }
    }

    /** Sets a workload up. */
    @FunctionalInterface
    interface Factory {
        Workload create(WorkloadContext stage);
    }
}
