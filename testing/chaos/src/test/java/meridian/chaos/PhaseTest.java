package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.WorkloadKind;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class PhaseTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Phase> phases = Phase.ofAllWorkloads(Faults.all(), HOUR);

    private static List<List<Fault>> rounds(Phase phase, Duration elapsed) {
        SeededRandomness randomness = new SeededRandomness(1);
        return IntStream.rangeClosed(1, 100)
                .mapToObj(round -> phase.schedule().next(round, elapsed, randomness))
                .flatMap(Optional::stream)
                .toList();
    }

    @Test
    void every_workload_but_the_canaries_and_those_of_applications_has_a_phase() {
        assertThat(EnumSet.complementOf(EnumSet.copyOf(Phase.workloadsOf(phases))))
                .containsExactly(
                        WorkloadKind.BULLMQ_EVERYSEC,
                        WorkloadKind.SQL_ASYNC,
                        WorkloadKind.RELEASES,
                        WorkloadKind.JOBS,
                        WorkloadKind.TELEMETRY,
                        WorkloadKind.PIPELINE);
    }

    @Test
    void every_fault_and_every_phase_runs_even_if_the_time_is_up() {
        assertThat(rounds(phases.getFirst(), HOUR).stream().flatMap(List::stream))
                .containsExactlyInAnyOrderElementsOf(Faults.all());
        assertThat(rounds(phases.getLast(), HOUR)).hasSize(1);
    }

    @Test
    void the_last_phase_continues_until_the_time_is_up() {
        assertThat(rounds(phases.getLast(), HOUR.minusSeconds(1))).hasSize(100);
    }

    @Test
    void a_workload_misses_only_the_faults_that_exclude_it() {
        Phase first = phases.getFirst();
        assertThat(rounds(first, HOUR).stream()
                        .filter(faults -> !first.workloadsUnder(faults).contains(WorkloadKind.MESSAGING))
                        .flatMap(List::stream)
                        .map(Fault::name))
                .containsExactlyInAnyOrder("sustained-loss", "sustained-client-cut");
    }
}
