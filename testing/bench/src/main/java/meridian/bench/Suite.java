package meridian.bench;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** The measurements of one system, and their protocol. */
public interface Suite {
    /** Seconds from the start of a cluster to its first successful write. */
    Measure START = new Measure("up-seconds", Measure.Quantity.SECONDS, new Goal.ValueAtMost(6));

    Protocol protocol();

    List<Workload> workloads();

    Optional<Drill> drill();

    /** Writes the data that the workloads expect to find. */
    void fill(List<Address> endpoints);

    /** Describes the load for the report. */
    Map<String, String> facts();

    /** Describes for the report how requests arrive, which determines what the latencies mean. */
    default String arrivals() {
        return "Latencies come from a closed loop: every client waits for a response before it sends the next request, so a stall is seen once per client and not by requests that were never sent (coordinated omission). They compare the systems and do not predict latencies under open-loop load.";
    }

    /** Returns whether the system keeps running idle between its turns instead of restarting. Then only the first has a warm-up. */
    default boolean staysUp() {
        return false;
    }

    /** Returns all measures in order: the start, the workloads and the drill. */
    default List<Measure> measures() {
        Stream<Measure> underLoad = workloads().stream().map(Workload::measure);
        return Stream.of(Stream.of(START), underLoad, drill().map(Drill::measure).stream())
                .flatMap(measures -> measures)
                .toList();
    }
}
