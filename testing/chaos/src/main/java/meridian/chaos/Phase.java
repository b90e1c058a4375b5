package meridian.chaos;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.chaos.fault.Fault;
import meridian.chaos.load.WorkloadKind;

/**
 * Consecutive rounds of the same workloads. All phases of a run use one cluster.
 *
 * @param excluded the workloads that are left out of the rounds with a fault
 */
record Phase(List<WorkloadKind> workloads, Schedule schedule, Function<Fault, List<WorkloadKind>> excluded) {
    /** Checks with time bounds come first, since Kafka, PostgreSQL and ZooKeeper keep running after their first use. */
    private static final List<List<WorkloadKind>> GROUPS = List.of(
            List.of(
                    WorkloadKind.CDN,
                    WorkloadKind.CACHE,
                    WorkloadKind.BULLMQ,
                    WorkloadKind.AUTOSCALE,
                    WorkloadKind.MESSAGING,
                    WorkloadKind.REGISTRY),
            List.of(WorkloadKind.SPACES, WorkloadKind.MOVES, WorkloadKind.READ_LEASES),
            List.of(WorkloadKind.FILES, WorkloadKind.PAXOS, WorkloadKind.SHARDS),
            List.of(WorkloadKind.SQL, WorkloadKind.LOG, WorkloadKind.ZOOKEEPER));

    Phase(List<WorkloadKind> workloads, Schedule schedule) {
        this(workloads, schedule, _ -> List.of());
    }

    /**
     * The store's workloads run throughout, and each group of the others for a share of the time. The first phase has two shares,
     * and every fault even if that takes longer.
     */
    static List<Phase> ofAllWorkloads(List<Fault> faults, Duration length) {
        return IntStream.range(0, GROUPS.size())
                .mapToObj(i -> inPasses(
                        Stream.concat(WorkloadKind.usual().stream(), GROUPS.get(i).stream())
                                .toList(),
                        faults,
                        length.multipliedBy(i + 2L).dividedBy(GROUPS.size() + 1L),
                        i == 0 ? faults : List.of()))
                .toList();
    }

    /** See {@link Schedule#inPasses}. */
    static Phase inPasses(List<WorkloadKind> workloads, List<Fault> faults, Duration end, List<Fault> required) {
        Function<Fault, List<WorkloadKind>> excluded =
                fault -> uncheckableUnder(fault).filter(workloads::contains).toList();
        return new Phase(workloads, Schedule.inPasses(faults, end, required, excluded), excluded);
    }

    private static Stream<WorkloadKind> uncheckableUnder(Fault fault) {
        return switch (fault.name()) {
            // Its check for a backlog measures at the subscriber, so it would count TCP's retransmissions to that
            // client.
            case "sustained-loss", "sustained-client-cut" -> Stream.of(WorkloadKind.MESSAGING);
            // They may remove a region's only member, and DNS has no names for a region without members.
            case "replace-member", "cut-learner" -> Stream.of(WorkloadKind.REGISTRY);
            default -> Stream.empty();
        };
    }

    List<WorkloadKind> workloadsUnder(List<Fault> faults) {
        return workloads.stream()
                .filter(kind -> faults.stream().map(excluded).noneMatch(kinds -> kinds.contains(kind)))
                .toList();
    }

    static List<WorkloadKind> workloadsOf(List<Phase> phases) {
        return phases.stream()
                .flatMap(phase -> phase.workloads.stream())
                .distinct()
                .toList();
    }
}
