package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.FaultMenu;
import meridian.chaos.load.WorkloadKind;
import meridian.testkit.Seeds;

/** A run of the rig with some workloads at the same time, and each of some faults once. The seed says in which order. */
final class ShortRun {
    private static final int NODES = 3;

    private final String name;
    private final List<WorkloadKind> workloads;
    private final FaultMenu menu;
    private final long seed = Experiment.requestedSeed();
    private final List<String> reported = new ArrayList<>();

    /** With what this machine can do; in CI that must be everything. */
    ShortRun(String name, List<WorkloadKind> workloads, List<Fault> wanted) {
        this.name = name;
        this.workloads = workloads;
        this.menu = FaultMenu.possible(wanted, Product.installed().probe());
        if (System.getenv("CI") != null) {
            assertThat(menu.leftOut()).isEmpty();
        }
        assumeThat(menu.chosen()).as(String.join("; ", menu.leftOut())).isNotEmpty();
    }

    /** Returns the folder of the report. */
    Path run() {
        Experiment experiment = new Experiment(name, seed, NODES, NodeFile.SMALL, menu.needs(), Seeds.replay(seed));
        Path report = ChaosRun.defaultReport(name, seed);
        Schedule once = Schedule.once(menu.chosen());
        new ChaosRun(experiment, List.of(new Phase(workloads, once)), menu, report, this::send).run();
        return report;
    }

    private void send(String line) {
        System.out.println(line);
        reported.add(line);
    }

    List<Fault> faults() {
        return menu.chosen();
    }

    long seed() {
        return seed;
    }

    List<String> reported() {
        return reported;
    }
}
