package meridian.flow;

import java.util.Collections;
import meridian.autoscale.AutoscaleComponent;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("process")
@Isolated("Its pipeline uses two cores")
class RescalingTest {
    @AutoClose
    private final Pipelines flow = new Pipelines(TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(Pipelines.DEPENDENCIES)
            .with(new FlowComponent(), new AutoscaleComponent())
            .settings(Pipelines.settings(""))
            .start());

    @Test
    @Timeout(300)
    void the_autoscaler_follows_the_busy_time_in_both_directions_and_the_state_is_kept() {
        ClusterCommands commands = flow.commands;
        commands.done("kafka topic create work --partitions 2");
        flow.run("""
                name: hashes
                checkpoint: 1s
                sources: {work: {topic: work, columns: {who: string, n: int}}}
                steps: {counts: "SELECT who, COUNT(*) AS n FROM work WHERE MD5(REPEAT(who, n)) <> '' GROUP BY who"}
                sinks: {counts: {from: counts, keys: {prefix: count/}, key: who}}
                """);
        commands.done("scale apply " + flow.file("""
                name: hashes
                max: 2
                pipeline: {name: hashes}
                signals: {busy: {target: 20}}
                window: 1s
                scale-up: {stabilization: 0s}
                scale-down: {stabilization: 0s}
                """));
        commands.until("scale list", "1 +1 +steady +busy is");

        flow.produce(
                "work", Collections.nCopies(3000, "{'who':'a','n':2000000}").toArray(String[]::new));

        commands.until("flow logs hashes", "with parallelism 2");
        commands.until("kv get count/a", "\"n\":3000}");
        commands.until("flow logs hashes", "(?s)with parallelism 2.*with parallelism 1");
        flow.produce("work", "{'who':'a','n':1}");
        commands.until("kv get count/a", "\"n\":3001}");
    }
}
