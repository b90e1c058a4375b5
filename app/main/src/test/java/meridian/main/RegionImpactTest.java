package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import meridian.command.ExitCode;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code region list} and {@code doctor} predict for the failure of a region. */
@Tag("node")
@Timeout(180)
class RegionImpactTest {
    @Test
    void the_report_follows_dependencies_and_permissions() {
        try (TestCluster cluster =
                TestCluster.inRegions("us", "eu", "eu").with(Components.ALL).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            awaitRows(commands, "eu +space default +stops +recent writes", "us +1 resource +continues +none");
            assertThat(List.of("kafka", "cache", "files", "registry", "zookeeper"))
                    .map(name -> cluster.node(0)
                            .report()
                            .status()
                            .at("/components/" + name + "/summary")
                            .asText())
                    .allMatch(summary -> summary.contains("first"));

            commands.done("files mb s3://photos");
            commands.done("files mb s3://private");
            commands.done("cache set a 1");
            commands.done("service register web --port=1 --region=us");
            awaitRows(
                    commands,
                    "eu +bucket photos +stops +recent writes .*depends on space meridian-files",
                    "eu +cache +stops .*depends on space default",
                    "eu +registry writes +stops",
                    "us +service web +stops +none");
            // The space of the buckets is new, and may still be electing its leader.
            commands.done("status --wait 120");
            assertThat(commands.done("doctor")).contains("if region us fails", "Would stop: service web.");

            commands.enableAccessControl("read photos/ --prefix --on files");
            assertThat(commands.done("region list --user anna"))
                    .contains("bucket photos", "depends on another resource")
                    .doesNotContain("private", "web", "cache", "meridian-files");
            assertThat(commands.done("space list --user anna"))
                    .contains("default")
                    .doesNotContain("meridian-files");
            commands.disableAccessControl();

            cluster.cut(0);

            commands.until(
                    "region list --endpoints 127.0.0.1:" + cluster.port(0, "client"),
                    "component files +unknown +unknown");
        }
    }

    @Test
    @Tag("long")
    void only_the_predicted_resources_stop() {
        try (TestCluster cluster = TestCluster.inRegions("eu", "us", "ap")
                .with(Components.ALL)
                .settings("cache: {persistence: always}")
                .start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String inEu = " --endpoints 127.0.0.1:" + cluster.port(0, "client");
            commands.until("region list", "(?s)ap +1 of 1.*eu +1 of 1.*us +1 of 1");
            commands.done("space create single --home us --survive none --copies 1");
            commands.done("space create spread --home us --survive region");
            commands.done("kafka topic create spread --partitions 1");
            commands.done("status --wait 120");
            commands.done("kafka topic create single --partitions 1 --survive none --home us");
            commands.done("files mb s3://photos");
            commands.done("cache set a kept");
            commands.done("zk set /a kept");
            awaitRows(
                    commands,
                    "eu .*\\nus +space single +stops +data .*\\nus +topic single +stops +data .*\\nus +[0-9]+ resources +continues");

            cluster.cut(1);
            commands.until("kafka topic describe single", "0 +none");
            assertThat(commands.exitCode("kv put a 1 --space single --timeout 1" + inEu))
                    .isEqualTo(ExitCode.FAILED);
            commands.done("kv put a 1 --space spread" + inEu);
            commands.pipe("a\n", "kafka", "topic", "produce", "spread");
            commands.done("files cp " + cluster.configFile(0) + " s3://photos/a");
            commands.until("cache get a", "kept");
            commands.until("zk get /a", "kept");
            awaitRows(
                    commands,
                    "ap +topic spread +stops .*depends on kafka controllers",
                    "ap +zookeeper +stops",
                    "us +bucket photos +unknown");
        }
    }

    private static void awaitRows(ClusterCommands commands, String... rows) {
        Stream.of(rows).forEach(row -> commands.until("region list", "(?m)^" + row));
    }
}
