package meridian.chaos;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.chaos.base.Threads;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.FaultInjector;
import meridian.chaos.load.AvailabilityProbe;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.StoreClient;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.chaos.load.WorkloadKind;
import meridian.chaos.report.Incident;
import meridian.testkit.SeededRandomness;

/** One round of load with faults, from healthy to healthy, and its checker results. */
final class Round {
    private static final Duration BETWEEN_FAULTS = Duration.ofSeconds(1);

    private static final String RECOVERED = "the cluster recovered in time";

    private final ProcessCluster cluster;
    private final Plan plan;
    private final Timeline timeline;
    private final SeededRandomness randomness;
    private final Consumer<Incident> log;

    /** @param log gets each fault when it is healed */
    Round(ProcessCluster cluster, Plan plan, Timeline timeline, SeededRandomness randomness, Consumer<Incident> log) {
        this.cluster = cluster;
        this.plan = plan;
        this.timeline = timeline;
        this.randomness = randomness;
        this.log = log;
    }

    /** @param folder where the clients' histories are saved, even on failure */
    Report run(Path folder) {
        long start = cluster.revision(cluster.nodes().getFirst()) + 1;
        List<Workload> workloads = new ArrayList<>();
        try {
            plan.workloads().forEach((name, maker) -> workloads.add(maker.create(stage(name, randomness.fork()))));
            List<Finding> findings = check(workloads, start, folder);
            Map<String, Workload.Count> counts = new LinkedHashMap<>();
            workloads.forEach(it -> counts.put(it.name(), it.count()));
            return new Report(counts, findings);
        } finally {
            workloads.forEach(it -> it.save(folder));
            workloads.forEach(Workload::close);
        }
    }

    private WorkloadContext stage(String name, SeededRandomness draws) {
        return new WorkloadContext(cluster.endpoints(), plan.prefix(), name, timeline, draws, plan.slowdown());
    }

    private List<Finding> check(List<Workload> workloads, long start, Path folder) {
        List<Finding> findings = new ArrayList<>();
        try (AvailabilityProbe _ = new AvailabilityProbe(stage("probe", randomness))) {
            findings.add(Finding.of("every fault was healed", () -> torment(workloads)));
            findings.add(Finding.of(RECOVERED, () -> new Recovery(cluster, workloads, timeline).require()));
        }
        if (findings.getLast().isGood()) {
            findings.add(Finding.of("the final state was read", () -> verify(workloads, start, folder, findings)));
        }
        return List.copyOf(findings);
    }

    /** A workload that fails to stop or to read its data does not prevent the checks of the others. */
    private void verify(List<Workload> workloads, long start, Path folder, List<Finding> findings) {
        awaitQuietTime(workloads);
        List<Workload> stopped = new ArrayList<>();
        for (Workload each : workloads) {
            attempt(each, () -> {
                        each.stop();
                        stopped.add(each);
                    })
                    .ifPresent(findings::add);
        }
        FinalState truth = FinalState.request(cluster.endpoints(), Bytes.utf8(plan.prefix()), start, cluster.hashes());
        truth.save(folder);
        findings.add(truth.agreement());
        findings.add(truth.timeliness(Instant.ofEpochMilli(Machine.clock().unixMillis())));
        for (Workload each : stopped) {
            attempt(each, () -> each.verify(truth).forEach(found -> findings.add(found.about(each.name()))))
                    .ifPresent(findings::add);
        }
    }

    private static Optional<Finding> attempt(Workload workload, Runnable step) {
        return Optional.of(Finding.of("its history could be checked", step).about(workload.name()))
                .filter(found -> !found.isGood());
    }

    /** Slower clients get more time, so that they complete as many requests between two faults. */
    private void awaitQuietTime(List<Workload> workloads) {
        Stream.concat(
                        Stream.of(BETWEEN_FAULTS.multipliedBy(plan.slowdown() - 1L)),
                        workloads.stream().map(Workload::quietTime))
                .max(Duration::compareTo)
                .ifPresent(Threads::sleep);
    }

    private void torment(List<Workload> workloads) {
        FaultInjector saboteur = new FaultInjector(cluster, workloads, timeline, randomness.fork());
        workloads.forEach(Workload::start);
        Threads.sleep(BETWEEN_FAULTS);
        for (Fault fault : plan.faults()) {
            awaitQuietTime(workloads);
            workloads.forEach(Workload::awaitReplicas);
            workloads.forEach(Workload::refresh);
            log.accept(saboteur.inject(fault));
            Threads.sleep(BETWEEN_FAULTS);
        }
    }

    /** Compacts the history, so that a long run does not fill the disk. */
    void compact() {
        Endpoint first = cluster.endpoints().getFirst();
        try (StoreClient client = new StoreClient(first)) {
            client.compact(client.revision());
        }
    }

    /**
     * The plan of a round.
     *
     * @param name the prefix of all its keys
     * @param workloads by name
     * @param slowdown multiplies the clients' think times
     */
    record Plan(String name, Map<String, Workload.Factory> workloads, List<Fault> faults, int slowdown) {
        Plan {
            workloads = new LinkedHashMap<>(workloads);
            faults = List.copyOf(faults);
        }

        Plan(String name, Map<String, Workload.Factory> workloads, List<Fault> faults) {
            this(name, workloads, faults, 1);
        }

        static Plan of(String name, List<WorkloadKind> kinds, List<Fault> faults) {
            Map<String, Workload.Factory> workloads = new LinkedHashMap<>();
            kinds.forEach(kind -> workloads.put(kind.word(), kind.maker()));
            return new Plan(name, workloads, faults);
        }

        Plan slowedDown(int factor) {
            return new Plan(name, workloads, faults, factor);
        }

        String prefix() {
            return name + "/";
        }
    }

    /** The result of a round. */
    record Report(Map<String, Workload.Count> counts, List<Finding> findings) {
        /** Throws unless every checker passed. */
        void requireGood() {
            Finding.requireGood(findings);
        }

        boolean hasRecovered() {
            return findings.contains(new Finding(RECOVERED, ""));
        }
    }
}
