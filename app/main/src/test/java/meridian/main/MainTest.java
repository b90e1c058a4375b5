package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.command.ExitCode;
import meridian.component.Component;
import meridian.node.DataFolder;
import meridian.node.NodeConfig;
import meridian.terminal.Terminal;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

@Tag("node")
@Tag("smoke")
class MainTest {
    private final Disk disk = Machine.disk();
    private final Terminal terminal = new Terminal(Components.ALL);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    @Test
    void every_command_has_a_description() {
        for (CommandLine command : commands(terminal.commandLine(home))) {
            String name = command.getCommandSpec().qualifiedName();
            terminal.clear();

            assertThat(execute((name + " --help").replaceFirst("meridian ", "").split(" ")))
                    .as(name)
                    .isEqualTo(ExitCode.OK);
            assertThat(terminal.out()).as(name).startsWith("Usage: " + name);
        }
    }

    @Test
    void a_command_is_registered_under_its_declared_name() {
        for (CommandLine command : commands(terminal.commandLine(home))) {
            command.getSubcommands()
                    .forEach((name, called) ->
                            assertThat(called.getCommandSpec().names()).contains(name));
        }
    }

    @Test
    void only_the_command_that_is_called_is_built() {
        assertThat(names(terminal.commandLine(home, "--verbose", "kv", "get", "status")))
                .containsExactlyInAnyOrder("meridian kv", "meridian kv get");
        assertThat(names(terminal.commandLine(home, "kv", "gte"))).contains("meridian kv get", "meridian kv put");
    }

    private static List<String> names(CommandLine root) {
        return commands(root).stream()
                .map(command -> command.getCommandSpec().qualifiedName())
                .toList();
    }

    @Test
    void every_command_that_does_something_gives_an_example() {
        for (CommandLine command : commands(terminal.commandLine(home))) {
            UsageMessageSpec usage = command.getCommandSpec().usageMessage();
            if (command.getSubcommands().isEmpty() && !usage.hidden()) {
                String name = command.getCommandSpec().qualifiedName();
                assertThat(usage.footer()).as(name).contains("Examples:").anyMatch(line -> line.contains(name));
            }
        }
    }

    @Test
    void an_unknown_command_or_option_is_a_usage_error() {
        assertThat(execute("fly")).isEqualTo(ExitCode.USAGE);
        assertThat(terminal.err()).contains("'fly'", "./meridian --help");
        assertThat(execute("kv", "get", "a", "--fast")).isEqualTo(ExitCode.USAGE);
        assertThat(execute("kv")).isEqualTo(ExitCode.USAGE);
        assertThat(execute()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void a_missing_group_or_a_typo_gets_a_suggestion() {
        execute("get", "hello");
        assertThat(terminal.err()).contains("Did you mean ./meridian kv get?");
        terminal.clear();
        execute("statsu");
        assertThat(terminal.err()).contains("Did you mean ./meridian status?");
        terminal.clear();
        execute("zzzzzzzz");
        assertThat(terminal.err()).doesNotContain("Did you mean");
    }

    @Test
    void commands_use_the_current_context() {
        terminal.set("XDG_CONFIG_HOME", home.resolve("config").toString());
        assertThat(execute("context", "use", "far")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("There is no context far", "./meridian context set far");
        assertThat(execute("context", "set", "far", "--endpoints=127.0.0.1:1", "--user=anna"))
                .isEqualTo(ExitCode.OK);
        assertThat(execute("context", "use", "far")).isEqualTo(ExitCode.OK);
        terminal.clear();
        execute("kv", "get", "a");
        assertThat(terminal.err()).contains("None of [127.0.0.1:1] can be reached");
        execute("context", "list");
        assertThat(terminal.out()).containsPattern("\\* +far +127.0.0.1:1 +anna");
        terminal.clear();
        terminal.set("MERIDIAN_ENDPOINTS", "127.0.0.1:2");
        execute("kv", "get", "a");
        assertThat(terminal.err()).contains("None of [127.0.0.1:2] can be reached");
        terminal.clear();
        execute("kv", "get", "a", "--data=" + home.resolve("data"));
        assertThat(terminal.err()).contains("No node runs in " + home.resolve("data"));
        assertThat(execute("context", "delete", "far")).isEqualTo(ExitCode.OK);
        terminal.clear();
        execute("context", "list");
        assertThat(terminal.out()).containsPattern("\\* +local");
    }

    @Test
    void status_without_a_cluster_says_how_to_start_one() {
        assertThat(execute("status")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("There is no cluster in " + home.resolve("data"), "./meridian up");
    }

    @Test
    void status_shows_nodes_that_do_not_run() throws IOException {
        LocalCluster.create(
                home.resolve("data"), "", List.of(new NodeFile.Place("n1", "eu", 12_379)), Components.ALL, disk);

        assertThat(execute("status", "--output=json")).isEqualTo(ExitCode.FAILED);
        var node = new ObjectMapper().readTree(terminal.out()).path("nodes").path(0);
        assertThat(node.path("id").asText()).isEqualTo("n1");
        assertThat(node.path("region").asText()).isEqualTo("eu");
        assertThat(node.path("role").asText()).isEqualTo("stopped");
        assertThat(node.path("pid").isNull()).isTrue();
        assertThat(node.path("client").asText()).isEqualTo("127.0.0.1:12379");
        assertThat(node.path("metrics").asText()).isEqualTo("http://127.0.0.1:12381/metrics");
    }

    @Test
    void down_without_running_nodes_has_nothing_to_do() {
        assertThat(execute("down")).isEqualTo(ExitCode.OK);
        assertThat(terminal.out()).contains("No node runs");
    }

    @Test
    void up_with_a_bad_configuration_reports_all_errors_and_starts_nothing() {
        Path file = home.resolve("bad.yaml");
        disk.replace(file, "log: {level: loud}\nstroe: {}\n".getBytes(StandardCharsets.UTF_8));

        assertThat(execute("up", "--config", file.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("2 problems", "log.level", "stroe: no such key; did you mean store?");
        assertThat(disk.exists(home.resolve("data"))).isFalse();
    }

    @Test
    void up_with_ports_in_use_names_each_port_and_its_owner() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();

            assertThat(execute("up", "--nodes=1", "--base-port=" + port)).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err())
                    .contains(
                            "client.listen 127.0.0.1:" + port + " is in use by process "
                                    + ProcessHandle.current().pid(),
                            "--base-port");
        }
    }

    @Test
    void up_gives_an_older_cluster_the_ports_of_a_new_component() throws IOException {
        List<Component<?>> older = Components.ALL.stream()
                .filter(each -> !each.name().equals("registry"))
                .toList();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int base = taken.getLocalPort();
            LocalCluster.create(home.resolve("data"), "", List.of(new NodeFile.Place("n1", "eu", base)), older, disk);

            assertThat(execute("up"))
                    .as("the taken port keeps it from starting")
                    .isEqualTo(ExitCode.FAILED);

            assertThat(home.resolve("data/n1.yaml")).content().contains("dns-listen: 127.0.0.1:" + (base + 100));
        }
    }

    @Test
    void cluster_files_are_written_atomically() {
        Path inTheWay = home.resolve("data/n3.yaml.new");
        disk.replace(inTheWay.resolve("file"), new byte[1]);

        assertThat(execute("up", "--base-port=12379")).isEqualTo(ExitCode.FAILED);

        assertThat(terminal.err()).contains(inTheWay.toString());
        assertThat(LocalCluster.in(home.resolve("data"), Components.ALL, disk).isEmpty())
                .isTrue();
    }

    @Test
    void up_points_to_the_log_when_a_node_exits_without_output() throws IOException {
        String classPath = "-cp \"" + System.getProperty("java.class.path") + "\"";
        disk.replace(home.resolve("node.options"), (classPath + " --dry-run").getBytes(StandardCharsets.UTF_8));

        assertThat(execute("up", "--nodes=1", "--base-port=" + FreePorts.take(ClusterPlan.PORT_SPAN)))
                .isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err())
                .contains(
                        "exited with code 0",
                        "disk",
                        home.resolve("data/n1/node.log").toString());
    }

    @Test
    void up_fails_if_a_running_node_does_not_respond() {
        NodeFile.Place place = new NodeFile.Place("n1", "eu", FreePorts.take(ClusterPlan.PORT_SPAN));
        LocalCluster.create(home.resolve("data"), "", List.of(place), Components.ALL, disk);

        // A node counts as running while its data folder is locked.
        try (DataFolder _ = DataFolder.open(
                home.resolve("data/n1"), "test", new NodeId("n1"), Encryption.NONE, disk, Machine.randomness())) {
            assertThat(execute("up")).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err()).contains("n1: does not respond");
        }
    }

    @Test
    void a_remote_address_is_not_reported_as_in_use() {
        Path file = home.resolve("n1.yaml");
        disk.replace(file, """
                node: {id: n1}
                client: {listen: "192.0.2.1:12379", allow-insecure: true}
                peer: {listen: "127.0.0.1:%d"}
                metrics: {listen: "127.0.0.1:%d"}
                %s
                """.formatted(FreePorts.take(1), FreePorts.take(1), ComponentPorts.free())
                .getBytes(StandardCharsets.UTF_8));

        assertThat(execute("up", "--config=" + file)).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err())
                .contains("client.listen 192.0.2.1:12379: this machine has no such address")
                .doesNotContain("in use");
    }

    @Test
    void up_rejects_an_existing_cluster_with_another_topology() {
        LocalCluster.create(
                home.resolve("data"), "", List.of(new NodeFile.Place("n1", "eu", 12_379)), Components.ALL, disk);

        assertThat(execute("up", "--nodes=3")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("holds a cluster of 1", "--fresh", "--data");

        assertThat(execute("up", "--regions=us,ap")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("in eu", "does not match --regions");
    }

    @Test
    void a_region_is_not_cut_off_unless_it_exists_and_runs() {
        LocalCluster.create(
                home.resolve("data"), "", List.of(new NodeFile.Place("n1", "eu", 12_379)), Components.ALL, disk);

        assertThat(execute("region", "cut", "ue")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("Its regions are: eu.");

        assertThat(execute("region", "cut", "eu")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("No node runs in eu");

        assertThat(execute("region", "heal", "eu")).isEqualTo(ExitCode.OK);
        assertThat(terminal.err()).contains("eu is down until");
    }

    @Test
    void top_explains_how_to_query_a_gateway() throws IOException {
        String free = "127.0.0.1:" + FreePorts.take(ClusterPlan.PORT_SPAN);

        assertThat(execute("edge", "top", "--admin=" + free)).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("No gateway responds at " + free, "admin: \"" + free + "\"");
    }

    @Test
    void the_only_node_cannot_rejoin() {
        LocalCluster.create(
                home.resolve("data"), "", List.of(new NodeFile.Place("n1", "eu", 12_379)), Components.ALL, disk);

        assertThat(execute("up", "--rejoin=n1")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("n1 is the only node");
    }

    @Test
    void deleting_a_nodes_data_includes_the_files_of_all_components() {
        NodeConfig node = NodeConfig.read("node: {id: n1, data: n1}", home, Components.ALL);
        DataFolder.open(node, Environment.ofMachine()).close();
        for (String file :
                List.of("kafka/log", "cache-shop/shard-0-of-1.aof", "builds/shop-1/app.jar", "pending-shards.json")) {
            disk.replace(home.resolve("n1").resolve(file), new byte[1]);
        }

        DataFolder.delete(node, disk);

        assertThat(disk.walk(home.resolve("n1"))).isEmpty();
    }

    @Test
    void only_data_folders_are_deleted() {
        Path file = home.resolve("n1.yaml");
        Path precious = home.resolve("photos/holiday.jpg");
        disk.replace(file, "node: {id: n1, data: photos}".getBytes(StandardCharsets.UTF_8));
        disk.replace(precious, new byte[1]);

        assertThat(execute("up", "--config", file.toString(), "--fresh")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("not a Meridian data folder", "node.data");
        assertThat(disk.exists(precious)).isTrue();
        assertThat(disk.exists(file)).isTrue();
    }

    @Test
    void an_invalid_snapshot_creates_no_cluster() {
        Path file = home.resolve("backup.db");
        disk.replace(file, new byte[2_000]);

        assertThat(execute("snapshot", "restore", file.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("not a usable snapshot");
        assertThat(disk.exists(home.resolve("data"))).isFalse();
    }

    @Test
    void a_client_command_reports_unreachable_endpoints() {
        assertThat(execute("kv", "get", "a", "--endpoints=127.0.0.1:1")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("127.0.0.1:1", "--endpoints").doesNotContain("\tat ");
    }

    @Test
    void a_client_command_does_not_mistake_another_cluster_for_a_stopped_one() {
        LocalCluster.create(
                home.resolve("data"), "", List.of(new NodeFile.Place("n1", "eu", 12_379)), Components.ALL, disk);

        assertThat(execute("kv", "get", "a")).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("No node runs in " + home.resolve("data"), "./meridian up", "--endpoints");
    }

    @Test
    void a_client_command_does_not_mistake_another_cluster_for_a_missing_one() {
        Path trial = home.resolve("trial");

        assertThat(execute("kv", "get", "a", "--data=" + trial)).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("No node runs in " + trial, "./meridian up --data " + trial, "--endpoints");
    }

    @Test
    void a_write_whose_connection_breaks_may_have_happened() throws IOException {
        try (ServerSocket node = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> hangUp(node));

            assertThat(execute("kv", "put", "a", "b", "--endpoints=127.0.0.1:" + node.getLocalPort()))
                    .isEqualTo(ExitCode.FAILED);
        }
        assertThat(terminal.err()).contains("A write may have happened or not");
    }

    /** Closes every connection, until the socket is closed. */
    private static void hangUp(ServerSocket node) {
        try {
            while (true) {
                node.accept().close();
            }
        } catch (IOException _) {
            // That is the end of the test.
        }
    }

    @Test
    void an_invalid_snapshot_is_rejected() {
        Path file = home.resolve("backup.db");
        disk.replace(file, new byte[2_000]);

        assertThat(execute("snapshot", "status", file.toString())).isEqualTo(ExitCode.FAILED);
        assertThat(terminal.err()).contains("not a usable snapshot");
    }

    @Test
    void completion_knows_the_commands() {
        assertThat(execute("completion")).isEqualTo(ExitCode.OK);
        assertThat(terminal.out()).contains("snapshot", "--base-port");
    }

    static List<CommandLine> commands(CommandLine command) {
        List<CommandLine> all = new ArrayList<>();
        command.getSubcommands().values().stream().distinct().forEach(child -> {
            all.add(child);
            all.addAll(commands(child));
        });
        return all;
    }

    private int execute(String... words) {
        return terminal.execute(home, words);
    }
}
