package meridian.bench;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;

/** A cluster that was started for a benchmark. */
public interface RunningSystem extends AutoCloseable {
    /** Returns the addresses on which its nodes listen, or will listen, for clients. */
    List<Address> endpoints();

    /** Returns the token with which the first node lets a client create users, if it needs one. */
    default Optional<String> ownerSecret() {
        return Optional.empty();
    }

    /** Fails with details if a process has exited unexpectedly. */
    void requireAlive();

    /** Returns the processes whose cost counts, in endpoint order. Call it once the cluster serves. */
    List<Long> processIds();

    /** Returns the nodes' processes and their descendants, such as Kafka's brokers. */
    default List<Long> allProcessIds() {
        Stream<Long> children = processIds().stream()
                .flatMap(id -> ProcessHandle.of(id).stream())
                .flatMap(ProcessHandle::descendants)
                .map(ProcessHandle::pid);
        return Stream.concat(processIds().stream(), children).distinct().toList();
    }

    /** Stops the processes that the start began, and no others. Closing twice does nothing. */
    @Override
    void close();
}
