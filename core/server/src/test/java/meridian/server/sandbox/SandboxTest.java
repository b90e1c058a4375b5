package meridian.server.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.base.Bytes;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs shell scripts in real sandboxes. A test is skipped if the kernel does not restrict what it tries. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class SandboxTest {
    private final Path home;
    private final Path key;
    private final Sandboxes sandboxes;

    SandboxTest(@TempDir Path home) throws IOException {
        this.home = home;
        this.key = Files.writeString(Files.createDirectory(home.resolve("data")).resolve("key"), "secret");
        this.sandboxes =
                new Sandboxes(SandboxConfig.DEFAULT, home.resolve("data/sandbox"), List.of(home.resolve("data")));
    }

    private Sandbox sandbox(int abi) {
        assumeTrue(Landlock.ofKernel().abi() >= abi, "needs Landlock " + abi);
        return sandboxes.create("test");
    }

    private Child start(Sandbox sandbox, String script) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", script).directory(home.toFile());
        // A coverage run sets this variable, and the JVM that starts the script would print it.
        shell.environment().remove("JAVA_TOOL_OPTIONS");
        return sandbox.start(shell.redirectErrorStream(true));
    }

    private String run(Sandbox sandbox, String script) throws IOException {
        return Bytes.wrap(start(sandbox, script).process().getInputStream().readAllBytes())
                .toUtf8();
    }

    private static void awaitThat(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("timed out").isFalse();
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void a_readable_folder_does_not_include_the_nodes_data() throws IOException {
        Files.writeString(home.resolve("app"), "public");
        Files.createSymbolicLink(home.resolve("link"), key);

        assertThat(run(sandbox(2).read(home), "cat app data/key link; echo >app"))
                .contains("public", "app: Permission denied")
                .doesNotContain("secret");
    }

    @Test
    void without_a_sandbox_the_same_script_reads_the_key() throws IOException {
        Sandboxes off = new Sandboxes(
                new SandboxConfig(SandboxConfig.Mode.OFF, 0), home.resolve("off"), List.of(home.resolve("data")));

        assertThat(run(off.create("test"), "cat data/key")).isEqualTo("secret");
        assertThat(off.gaps()).contains("any access: node.sandbox is off");
    }

    @Test
    void a_folder_that_the_node_uses_too_gets_no_links() throws IOException {
        Path own = Files.createDirectory(home.resolve("data/own"));

        run(sandbox(2).write(own), "cd data/own; echo a >file; ln -s ../key soft; ln ../key hard; mkfifo pipe");

        assertThat(PathRules.entries(own)).containsExactly(own.resolve("file"));
    }

    @Test
    void another_process_cannot_be_signalled_limited_or_read() throws IOException {
        Process other = new ProcessBuilder("env", "TOKEN=secret", "sleep", "100").start();
        try {
            String output = run(
                    sandbox(6),
                    "kill -9 PID; prlimit --pid PID --nofile=0:0; cat /proc/PID/environ; prlimit --nofile=99 echo own"
                            .replace("PID", Long.toString(other.pid())));

            assertThat(output).contains("own").doesNotContain("secret");
            assertThat(other.isAlive()).isTrue();
            assertThat(Files.readString(Path.of("/proc/" + other.pid() + "/limits")))
                    .doesNotContainPattern("open files +0");
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void it_cannot_lock_the_node_out_but_can_make_its_own_files_executable() throws IOException {
        Path data = home.resolve("data");
        var before = Files.getPosixFilePermissions(data);
        Sandbox sandbox = sandbox(2);
        String script =
                "chmod 0 data; chmod 600 data; chmod 777 data; cd %s; echo echo own >script; chmod 755 script; ./script"
                        .formatted(sandbox.temporaryFolder());

        assertThat(run(sandbox, script)).isEqualTo("own\n");
        assertThat(Files.getPosixFilePermissions(data)).isEqualTo(before);
    }

    @Test
    void another_process_cannot_be_starved() throws IOException {
        Process other = new ProcessBuilder("sleep", "100").start();
        try {
            String script =
                    "for tool in 'renice -n 19 -p' 'chrt --idle -p 0' 'taskset -p 1' 'ionice -c 3 -p'; do $tool %s >/dev/null 2>&1 && echo $tool; done"
                            .formatted(other.pid());
            assertThat(run(sandbox(2), script)).isEmpty();
            assertThat(run(sandbox(2), "nice chrt --idle 0 taskset -c 0-99 ionice -c 3 echo own"))
                    .isEqualTo("own\n");
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void tcp_fast_open_and_multipath_tcp_do_not_get_around_the_ports() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String script = """
   perl -MSocket -e 'socket(S, AF_INET, SOCK_STREAM, 262) or print $! + 0;
     socket(S, AF_INET, SOCK_STREAM, 0); send(S, "a", 0x20000000, pack_sockaddr_in(%d, INADDR_LOOPBACK)) or print $! + 0'""".formatted(other.getLocalPort());
            assertThat(run(sandbox(4), script)).as("EPERM twice").isEqualTo("11");
        }
    }

    @Test
    void it_connects_only_to_declared_ports() throws IOException {
        try (ServerSocket allowed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String script = "for port in %d %d; do (: >/dev/tcp/127.0.0.1/$port) 2>/dev/null && echo $port; done"
                    .formatted(allowed.getLocalPort(), other.getLocalPort());

            assertThat(run(sandbox(4).connect(List.of(allowed.getLocalPort())), script)
                            .lines())
                    .containsExactly(Integer.toString(allowed.getLocalPort()));
            assertThat(run(sandbox(4).connectAnywhere(), script)).hasLineCount(2);
        }
    }

    @Test
    void it_gets_its_arguments_but_not_the_nodes_variables_or_priority() throws IOException {
        String output =
                run(sandbox(0), "printenv HOME; cat /proc/self/oom_score_adj; grep SigBlk /proc/self/status; nice");

        assertThat(output).matches("500\nSigBlk:\\s+0+\n\\d+\n").doesNotEndWith("\n0\n");
        assertThat(sandbox(0)
                        .start(new ProcessBuilder("printf", "[%s]", "", "--", "@a b", ""))
                        .process()
                        .getInputStream())
                .hasContent("[][--][@a b][]");
    }

    @Test
    void a_copy_follows_its_file_and_is_deleted_with_the_child() throws IOException {
        Sandbox sandbox = sandbox(2);
        Path copy = sandbox.copyOf(key);
        Child child = start(sandbox, "cat " + copy + "; echo; until grep -s renewed " + copy + "; do sleep 0.1; done");
        assertThat(child.process().inputReader().readLine()).isEqualTo("secret");

        Machine.disk().replace(key, Bytes.utf8("renewed").array());

        assertThat(child.process().inputReader().readLine()).isEqualTo("renewed");
        awaitThat(() -> !Files.exists(copy));
    }

    @Test
    void a_descendant_that_exceeds_the_memory_is_out_of_memory() throws IOException {
        Child child = start(sandbox(0).memory(16 << 20), "head -c 300M /dev/zero | (tail -c 300M | sleep 100)");

        awaitThat(() -> !child.process().isAlive());

        assertThat(child.violation().orElseThrow().message()).startsWith("out of memory");
    }

    @Test
    void too_many_processes_are_all_killed_even_if_they_have_detached_themselves() throws IOException {
        Child child = start(sandbox(0).tasks(40), "for i in {1..60}; do (setsid sleep 100 &); done; sleep 100");

        awaitThat(() -> child.members().isEmpty());

        assertThat(child.violation().orElseThrow().message()).contains("40 processes");
    }

    @Test
    void children_share_a_scan_of_the_processes_until_it_is_too_old() throws IOException {
        ProcessTable table = new ProcessTable();
        Sandbox sandbox = sandbox(2);
        table.marked(0, Duration.ZERO);
        Child child = start(sandbox, "echo $$; sleep 100");
        try {
            long pid = Long.parseLong(child.process().inputReader().readLine());

            assertThat(table.marked(sandbox.mark, Duration.ofHours(1))).isEmpty();
            assertThat(table.marked(sandbox.mark, Duration.ZERO)).contains(pid);
        } finally {
            child.kill();
        }
    }

    @Test
    void a_detached_process_is_found_without_cgroups_and_cannot_drop_its_mark() throws IOException {
        Sandbox sandbox = sandbox(2);
        Child child = start(sandbox, "(ulimit -x 1 2>/dev/null; setsid sh -c 'echo $$; exec sleep 100' &); sleep 100");
        try {
            long detached = Long.parseLong(child.process().inputReader().readLine());

            assertThat(new ProcessTable().marked(sandbox.mark, Duration.ZERO)).contains(detached);
        } finally {
            child.kill();
        }
    }

    @Test
    void only_what_all_users_may_read_is_public() throws IOException {
        Path etc = home.resolve("etc");
        Files.createDirectories(etc.resolve("ssl/certs"));
        Path open = Files.writeString(etc.resolve("hosts"), "");
        Files.writeString(etc.resolve("ssl/certs/ca"), "");
        Machine.disk().hide(Files.writeString(etc.resolve("ssl/key"), ""));

        assertThat(PathRules.publicParts(etc)).containsExactly(open, etc.resolve("ssl/certs"));
    }

    @Test
    void an_older_kernel_gets_only_the_rights_that_it_knows_and_names_the_rest() {
        Landlock old = new Landlock(3);

        assertThat(List.of(old.fileRights(), old.portRights(), old.scopes())).containsExactly((1L << 15) - 1, 0L, 0L);
        assertThat(old.gaps()).hasSize(3).first().asString().contains("TCP ports");
    }

    @Test
    void a_unified_cgroup_is_claimed_only_if_the_node_is_alone_in_it() throws IOException {
        Path own = Files.createDirectories(home.resolve("cgroup/meridian.service"));
        Files.writeString(own.resolveSibling("cgroup.controllers"), "");
        Files.writeString(own.resolve("cgroup.controllers"), "cpu memory pids\n");
        Supplier<Cgroups> find = () -> Cgroups.find(home.resolve("cgroup"), List.of("0::/meridian.service"), 7, false);

        Files.writeString(own.resolve("cgroup.procs"), "7\n8\n");
        assertThat(find.get()).isEqualTo(Cgroups.NONE);

        Files.writeString(own.resolve("cgroup.procs"), "7\n");
        Path group = find.get().create(1 << 20, 5, 1.5).orElseThrow().folders().get("cpu");
        assertThat(own.resolve("meridian-node/cgroup.procs")).hasContent("7");
        assertThat(Objects.requireNonNull(group).resolve("cpu.max")).hasContent("150000");
    }

    @Test
    void a_setting_of_the_kernel_is_read_whole() {
        assertThat(ProcessTable.read(Path.of("/proc/sys/kernel/pid_max"))).matches("\\d{3,}\n");
    }

    @Test
    void the_name_of_a_process_is_not_taken_for_its_memory() {
        assertThat(ProcessTable.numberAfter("Name:\t\rRssAnon:\nRssAnon:\t 12 kB\n", "RssAnon:"))
                .isEqualTo(12);
    }

    @Test
    void folders_without_permissions_are_deleted_too() throws IOException {
        Sandbox sandbox = sandbox(0);
        Path folder = sandbox.temporaryFolder();

        run(sandbox, "cd " + folder + " && mkdir -m 300 a && touch a/b");
        sandboxes.close();

        assertThat(folder).doesNotExist();
    }
}
