package meridian.main;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.cli.certificate.Certificates;
import meridian.cli.local.ClusterPlan;
import meridian.command.ExitCode;
import meridian.component.ImpactReport;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.ClusterBuilder;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Status, doctor, reloads and backups, by the command line. */
@Tag("node")
@Timeout(300)
class OperationsTest {
    private static final List<String> SPACES = List.of("default", "orders", "flags");

    @Test
    @Tag("long")
    void a_backup_in_a_bucket_restores_all_spaces_to_another_topology(@TempDir Path home) throws IOException {
        try (TestCluster provider =
                TestCluster.inRegions("far").with(Components.ALL).start()) {
            new ClusterCommands(provider).done("files mb s3://safe");
            Path key = Files.writeString(
                    home.resolve("key"), "[default]\naws_access_key_id = meridian\naws_secret_access_key = meridian\n");
            String url = "http://127.0.0.1:" + provider.port(0, "files") + "/safe/prod";
            List<String> before;
            try (TestCluster cluster = threeRegions()
                    .settings("backup: {to: {url: \"%s\", credentials: %s}, every: 0s}".formatted(url, key))
                    .start()) {
                ClusterCommands commands = new ClusterCommands(cluster);
                commands.until("region list", "(?s)ap +1 of 1.*eu +1 of 1.*us +1 of 1");
                commands.done("space create orders --home us --survive region --read-leases");
                commands.done("space create flags --kind paxos --survive region");
                SPACES.forEach(space -> commands.done("kv put a of-" + space + " --space " + space));
                commands.done("kv put gone 1 --space flags");
                commands.done("kv del gone --space flags");
                commands.enableAccessControl("read a --on space:orders");
                before = keys(commands);
                assertThat(commands.fails("backup now --user anna")).contains("Permission denied");
                assertThat(commands.fails("upgrade finish --user anna")).contains("Permission denied");
                assertThat(commands.fails("doctor")).contains("log in with --user");
                commands.done("backup now --user root");
            }
            ClusterCommands commands = new ClusterCommands(home, Components.ALL);
            commands.done("backup restore " + url + " --credentials " + key + " --nodes 1 --base-port "
                    + FreePorts.take(ClusterPlan.PORT_SPAN));
            for (int start = 0; start < 2; start++) {
                try (TestCluster _ = TestCluster.open(home, Components.ALL)) {
                    commands.done("status --wait 60 --user root");
                    assertThat(keys(commands)).isEqualTo(before);
                    assertThat(commands.done("space list --user root")).containsPattern("(?m)^orders .* on *$");
                    assertThat(commands.done("kv get gone --space flags --user root"))
                            .doesNotContain("1");
                    commands.until("kv get a --space orders --user anna", "of-orders");
                    assertThat(commands.fails("kv get a --space flags --user anna"))
                            .contains("permission denied");
                    SPACES.forEach(space -> commands.done("kv put a new --user root --space " + space));
                    commands.done("kv put a of-orders --user root --space orders");
                    before = keys(commands);
                }
            }
        }
    }

    /** With revisions and versions. */
    private List<String> keys(ClusterCommands commands) throws IOException {
        List<String> all = new ArrayList<>();
        for (String space : SPACES) {
            all.add(Json.read(commands.done("kv get a --output json --user root --space " + space))
                    .findParent("version")
                    .toString());
        }
        return all;
    }

    @Test
    void operators_see_all_members_and_problems() {
        try (TestCluster cluster = threeRegions().start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            String remote = " --endpoints 127.0.0.1:" + cluster.port(0, "client");
            assertThat(commands.done("status --wait 60" + remote)).containsPattern("n3 +ap +(follower|leader)");
            commands.until("doctor", "There is no backup");
            commands.until("upgrade check", "Go ahead");

            // The node fails to make the report.
            cluster.node(0).api().forAllUsers().local(ImpactReport.CALL, (_, _) -> {
                throw new Refusal(REFUSED, "no such operation");
            });
            assertThat(commands.done("region list" + remote)).containsPattern("us +all resources +unknown +unknown");
            assertThat(commands.done("doctor" + remote)).contains("Unknown: all resources.");

            cluster.stop(2);
            commands.until("status" + remote, "n3 .* down");
            assertThat(commands.exitCode("status" + remote)).isEqualTo(ExitCode.FAILED);
            commands.until("doctor" + remote, "CRITICAL: n3 .*down");
            commands.until("upgrade check", "n1: it does not reach n3");
            commands.until("upgrade finish", "a member does not respond");
        }
    }

    @Test
    void a_changed_file_is_applied_or_reported_as_pending() throws IOException {
        try (TestCluster cluster = TestCluster.ofSize(1).with(Components.ALL).start()) {
            ClusterCommands commands = new ClusterCommands(cluster);
            Path home = cluster.home();
            Path file = cluster.configFile(0);
            String original = Files.readString(file);
            String doctor = "doctor --endpoints 127.0.0.1:" + cluster.port(0, "client");
            Files.writeString(
                    file,
                    original + "\nstore: {quota-bytes: 77MiB}\nspaces: {max: 2}\nbackup: {to: {url: "
                            + home.resolve("safe") + "}}\n");
            commands.until("status --output json", "\"quotaBytes\" : " + (77 << 20));
            commands.until(doctor, "(?m)restart the node to apply spaces.max$");
            commands.until("backup list " + home.resolve("safe"), "Z-n1");

            Files.writeString(file, original + "\nnonsense: 1\n");
            commands.until(doctor, "the next start would fail");
            Files.writeString(file, original);
            commands.until("backup now", "no backup.to");
            await(false, () -> commands.run(doctor).contains("Config"));
        }
    }

    @Test
    void an_exposed_node_responds_to_a_command_that_can_read_its_key(@TempDir Path home) {
        Disk disk = Machine.disk();
        Certificates certificates = Certificates.in(home.resolve("data"), disk);
        certificates.create();
        certificates.issueNode("n1", List.of());
        int base = FreePorts.take(ClusterPlan.PORT_SPAN);
        Path file = home.resolve("data/n1.yaml");
        disk.replace(file, """
                node: {id: n1, data: n1}
                peer: {listen: "127.0.0.1:%d"}
                client:
                  listen: "0.0.0.0:%d"
                  tls: {certificate: certs/n1.crt, key: certs/n1.key, authorities: certs/clients-authority.crt}
                metrics: {listen: "0.0.0.0:%d"}
                %s
                """.formatted(base, base + 1, base + 2, ComponentPorts.free())
                .getBytes(StandardCharsets.UTF_8));

        try (TestCluster cluster = TestCluster.open(home, Components.ALL)) {
            assertThat(new ClusterCommands(cluster).done("status --config=" + file + " --output=json"))
                    .contains("\"leader\"", "\"daysLeft\" : 82");
        }
    }

    private static ClusterBuilder threeRegions() {
        return TestCluster.inRegions("eu", "us", "ap").with(Components.ALL);
    }
}
