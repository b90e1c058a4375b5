package meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.chaos.base.Folders;
import meridian.chaos.fault.Fault;
import meridian.chaos.fault.Faults;
import meridian.chaos.load.WorkloadKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ChaosRunTest {
    private static final List<Fault> COMMON =
            List.of(Faults.KILL_LEADER, Faults.PAUSE_LEADER, Faults.CUT_LEADER, Faults.POWER_LOSS_ALL);

    @Test
    void every_checker_passes_and_the_report_describes_the_run() {
        ShortRun run = new ShortRun("mixed", WorkloadKind.usual(), COMMON);
        Path report = run.run();

        assertThat(run.reported()).contains("seed: " + run.seed());
        String summary = Folders.read(report.resolve("summary.txt"));
        assertThat(summary).contains("rounds: 1, violations: 0");
        WorkloadKind.usual().forEach(kind -> assertThat(summary).contains("  " + kind.word()));
        String faults = Folders.read(report.resolve("faults.txt"));
        String picture = Folders.read(report.resolve("timeline.svg"));
        run.faults().forEach(fault -> assertThat(faults).contains(fault.name()));
        run.faults().forEach(fault -> assertThat(picture).contains(fault.name()));
        Map.of(
                        "histories/kv.txt", "Put",
                        "histories/txn.txt", "Append",
                        "histories/lock.txt", "Held",
                        "histories/lease.txt", "Life",
                        "histories/watch-n1.txt", "round1/",
                        "histories/n2-history.txt", "round1/",
                        "nodes/n3/node.log", "node n3 of cluster",
                        "nodes/n1/metrics.txt", "meridian_raft_applied_index")
                .forEach((file, text) ->
                        assertThat(Folders.read(report.resolve(file))).as(file).contains(text));
    }
}
