package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import meridian.base.Environment;
import meridian.server.Supervisor.State;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.SandboxConfig;
import meridian.server.sandbox.Sandboxes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SupervisorTest {
    private final BlockingQueue<Process> started = new LinkedBlockingQueue<>();
    private volatile boolean responds = true;

    private Supervisor supervise(String script, long memoryBytesMax) {
        return Supervisor.start(
                new Supervisor.Settings("child", memoryBytesMax, Duration.ofMillis(20)),
                new Supervisor.Program() {
                    @Override
                    public List<String> command(Sandbox sandbox) {
                        return List.of("sh", "-c", script);
                    }

                    @Override
                    public Supervisor.Instance awaitReady(Process process) {
                        started.add(process);
                        return new Supervisor.Instance() {
                            @Override
                            public boolean poll() {
                                return responds;
                            }

                            @Override
                            public void close() {}
                        };
                    }
                },
                Environment.ofMachine(),
                new Sandboxes(SandboxConfig.DEFAULT, Path.of("target/sandbox"), List.of()));
    }

    private static void await(Supervisor supervisor, Predicate<Supervisor.Status> condition) {
        while (!condition.test(supervisor.status())) {
            assertThat(Thread.interrupted())
                    .as("timed out at %s", supervisor.status())
                    .isFalse();
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void a_process_that_exits_is_reported_and_restarted() throws InterruptedException {
        try (Supervisor supervisor = supervise("echo no such file >&2; sleep 0.1; exit 3", Long.MAX_VALUE)) {
            await(
                    supervisor,
                    status -> status.error()
                            .reveal()
                            .equals("its process exited with code 3 (last logged: no such file)"));
            assertThat(started.take().pid()).isNotEqualTo(started.take().pid());
        }
    }

    @Test
    void a_process_that_does_not_respond_is_reported_and_then_replaced() throws InterruptedException {
        try (Supervisor supervisor = supervise("exec cat", Long.MAX_VALUE)) {
            Process first = started.take();
            responds = false;
            await(supervisor, status -> status.error().reveal().contains("not respond"));
            first.waitFor();
            responds = true;
            await(supervisor, status -> status.state() == State.READY);
        }
    }

    @Test
    void a_process_above_its_memory_limit_is_killed() throws InterruptedException {
        try (Supervisor supervisor = supervise("text=$(head -c 4000000 /dev/zero | tr '\\0' x); read line", 2 << 20)) {
            started.take().waitFor();
            await(supervisor, status -> status.error().reveal().matches("out of memory.*exceeded 2 MiB.*"));
        }
    }

    @Test
    void closing_ends_the_process() throws InterruptedException {
        Process process;
        try (Supervisor _ = supervise("exec cat", Long.MAX_VALUE)) {
            process = started.take();
        }
        assertThat(process.isAlive()).isFalse();
    }

    /** A node that supervises a program which ignores its standard input. */
    static final class Parent {
        public static void main(String... arguments) throws InterruptedException {
            SupervisorTest test = new SupervisorTest();
            test.supervise("echo; exec sleep 600", Long.MAX_VALUE);
            Process child = test.started.take();
            child.inputReader().lines().findFirst().ifPresent(_ -> System.out.println("pid " + child.pid()));
            child.waitFor();
        }
    }

    @Test
    @Tag("process")
    void the_process_ends_when_the_node_is_killed() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process node =
                new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Parent.class.getName()).start();
        try {
            String line = node.inputReader()
                    .lines()
                    .filter(each -> each.startsWith("pid "))
                    .findFirst()
                    .orElseThrow();
            ProcessHandle child =
                    ProcessHandle.of(Long.parseLong(line.substring(4))).orElseThrow();
            assertThat(child.info().command()).isPresent();
            node.destroyForcibly();

            // An exited process has no command, even before it is reaped.
            while (child.info().command().isPresent()) {
                assertThat(Thread.interrupted()).as("timed out").isFalse();
                LockSupport.parkNanos(1_000_000);
            }
        } finally {
            node.destroyForcibly();
        }
    }
}
