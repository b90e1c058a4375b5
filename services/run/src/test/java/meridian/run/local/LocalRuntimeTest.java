package meridian.run.local;

import static meridian.testkit.Await.await;
import static meridian.testkit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import meridian.base.Machine;
import meridian.cluster.SystemState;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.registry.RegistryComponent;
import meridian.run.Execution;
import meridian.run.GroupName;
import meridian.run.InstanceGroup;
import meridian.run.InstanceSet;
import meridian.run.InstanceStatus;
import meridian.run.PlainProcess;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.YamlText;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Uses only the interface, without the autoscaler and without releases. */
@Tag("node")
@Tag("smoke")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LocalRuntimeTest {
    private static final Duration LEASE = Duration.ofSeconds(30);

    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu")
            .with(new RegistryComponent(), new Host())
            .settings("host: {enabled: true, first-port: 12000, last-port: 12999}")
            .start();

    private final Host.Running host = (Host.Running) cluster.component(0, "host");
    private final ProcessRuntime runtime = host.runtime;

    private static final class Host implements Component<ProcessConfig> {
        record Running(LocalRuntime runtime, SystemState state) implements RunningComponent {
            @Override
            public void close() {
                runtime.close();
            }
        }

        @Override
        public String name() {
            return "host";
        }

        @Override
        public String meaning() {
            return "Has the runtime.";
        }

        @Override
        public ProcessConfig configure(Fields section) {
            return ProcessConfig.read(section);
        }

        @Override
        public RunningComponent start(ProcessConfig config, NodeContext node) {
            return new Running(new LocalRuntime(node, config, _ -> Optional.empty()), node.state());
        }
    }

    private static GroupName named(String name) {
        return new GroupName(null, name);
    }

    /** @param keys further ones of a service */
    private static ProcessTemplate shell(String script, String keys) {
        ProcessSpec spec = ConfigFile.read(
                YamlText.parse("{command: [sh, -c, '%s'], %s}".formatted(script, keys)),
                fields -> ProcessSpec.read(fields, ProcessSpec.Role.SERVICE, ProcessSpec.UNLIMITED));
        return new PlainProcess(spec, "example", null, "/");
    }

    /** Acts as the group's controller until an observation passes the test. */
    private InstanceGroup.Observation scaleUntil(
            InstanceGroup group, int size, Predicate<InstanceGroup.Observation> test) {
        return await(
                "the group is as expected",
                () -> {
                    InstanceGroup.Observation seen = group.observe(false);
                    group.scale(size, size + 1, host.state::update);
                    return seen;
                },
                test);
    }

    private void delete(GroupName name) {
        host.state.update(txn -> runtime.deleteInstances(txn, name, "eu"));
        until("the instances have stopped", () -> runtime.onThisNode().instances() == 0);
    }

    private String output(GroupName name) {
        return String.join("\n", runtime.logs().read(name, "", 0, 100));
    }

    @Test
    void instances_start_are_replaced_and_stop() {
        GroupName name = named("worker");
        InstanceGroup first =
                runtime.instances(name, InstanceSet.of("eu", shell("echo first; exec sleep 600", "health: none")));
        List<String> old = scaleUntil(first, 2, seen -> seen.ready() == 2).instances().stream()
                .map(InstanceStatus::id)
                .toList();
        await("the output is kept", () -> output(name), text -> text.contains(" first"));

        InstanceGroup second = runtime.instances(name, InstanceSet.of("eu", shell("exec sleep 601", "health: none")));
        assertThat(second.observe(false).notice())
                .map(InstanceGroup.Notice::type)
                .contains(InstanceGroup.Notice.Type.UPDATING);
        InstanceGroup.Observation replaced = scaleUntil(
                second, 2, seen -> seen.notice().isEmpty() && seen.instances().size() == 2);

        assertThat(replaced.instances()).map(InstanceStatus::id).doesNotContainAnyElementsOf(old);
        delete(name);
    }

    @Test
    void a_crash_loop_is_reported_without_the_output() {
        GroupName name = named("broken");
        InstanceGroup group =
                runtime.instances(name, InstanceSet.of("eu", shell("echo no database; exit 3", "health: tcp")));

        InstanceGroup.Observation seen =
                scaleUntil(group, 1, each -> each.notice().isPresent());

        assertThat(seen.notice().orElseThrow().type()).isEqualTo(InstanceGroup.Notice.Type.CRASH_LOOP);
        assertThat(seen.notice().orElseThrow().reason()).doesNotContain("no database");
        await(
                "no database",
                () -> runtime.logs()
                        .showLastLine(name, seen.instances().getFirst().id()));
        delete(name);
    }

    @Test
    void health_checks_are_at_least_their_interval_apart() throws IOException {
        GroupName name = named("web");
        InstanceGroup group =
                runtime.instances(name, InstanceSet.of("eu", shell("exec sleep 600", "health-interval: 3s")));
        int port = scaleUntil(group, 1, seen -> seen.instances().stream().anyMatch(each -> each.pid() > 0))
                .instances()
                .getFirst()
                .port();
        long begun = Machine.ticker().nanos();

        // The test listens in the instance's place. The first check ends its start, and two more follow.
        try (ServerSocket instance = new ServerSocket(port)) {
            instance.setSoTimeout(60_000);
            for (int i = 0; i < 3; i++) {
                instance.accept().close();
            }
        }

        assertThat(Machine.ticker().since(begun)).isGreaterThan(Duration.ofSeconds(5));
        delete(name);
    }

    @Test
    void a_run_ends_with_its_exit_code() {
        Execution run = runtime.startRun(
                named("report"), "report-1", shell("exit 7", "health: none"), false, LEASE, () -> true);

        assertThat(run.outcome().join().exitCode()).isEqualTo(7);
    }

    @Test
    void a_run_ends_when_its_node_no_longer_confirms_it() {
        AtomicBoolean isFirst = new AtomicBoolean(true);

        Execution run = runtime.startRun(
                named("import"),
                "import-1",
                shell("exec sleep 600", "health: none"),
                false,
                Duration.ofSeconds(3),
                () -> isFirst.getAndSet(false));

        assertThat(run.outcome().join().leaseExpired()).isTrue();
    }
}
