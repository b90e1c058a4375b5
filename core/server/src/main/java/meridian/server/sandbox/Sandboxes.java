package meridian.server.sandbox;

import static meridian.server.Refusal.Code.REFUSED;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the child processes of one node, each in a {@link Sandbox}. On other systems than Linux they run without one. */
public final class Sandboxes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Sandboxes.class);
    private static final boolean IS_SUPPORTED = System.getProperty("os.name").equals("Linux")
            && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"));

    private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");

    /** Children get about two thirds of the node's share of a busy processor. */
    private static final int NICENESS = 2;

    private static final long CLOSE_SECONDS_MAX = 4;
    private static final String DELETE = """
            rm -rf -- "$1" || { chmod -R u+rwx "$1"; rm -rf -- "$1"; } || unshare --map-root-user --map-auto rm -rf -- "$1"
            """;
    private static final long CGROUP_HEADROOM_BYTES = 64 << 20;
    private static final List<String> LAUNCHER_OPTIONS = List.of(
            "-Xmx16m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:+DisableAttachMechanism",
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "--enable-native-access=ALL-UNNAMED");

    final Disk disk;
    final PathRules rules;

    /** Begins the names of this node's folders in the temporary folder of the machine. */
    final String homePrefix;

    final ProcessTable processes = new ProcessTable();

    private final SandboxConfig config;
    private final Path folder;
    private final Map<Child, CompletableFuture<?>> watchers = new ConcurrentHashMap<>();
    private @Nullable Map<Path, Long> system;

    /** Holds the kernel's features and limits, which are read once for all nodes in this JVM. */
    private static final class Kernel {
        static final long MEMORY_BYTES = IS_SUPPORTED
                ? ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize()
                : 0;

        static final Landlock LANDLOCK = IS_SUPPORTED ? Landlock.ofKernel() : new Landlock(0);
        static final Cgroups CGROUPS = Cgroups.find(
                Path.of("/sys/fs/cgroup"),
                ProcessTable.read(Path.of("/proc/self/cgroup")).lines().toList(),
                ProcessHandle.current().pid(),
                System.getProperty("user.name").equals("root"));

        /** Where no cgroup limits them, the children together leave half of the user's tasks to the node. */
        static final long TASKS_MAX = Stream.of(
                                ProcessTable.read(Path.of("/proc/sys/kernel/pid_max")),
                                ProcessTable.read(Path.of("/proc/sys/kernel/threads-max")),
                                ProcessTable.limit(Path.of("/proc/self/limits"), "Max processes"))
                        .map(String::strip)
                        .filter(text -> text.matches("\\d{1,18}"))
                        .mapToLong(Long::parseLong)
                        .min()
                        .orElse(Integer.MAX_VALUE)
                / 2;

        private Kernel() {}
    }

    /**
     * @param folder for the temporary files of the children; what is in it is deleted
     * @param hidden the node's data, configuration and keys
     */
    public Sandboxes(SandboxConfig config, Path folder, Collection<Path> hidden) {
        this.disk = Machine.disk();
        this.config = config;
        this.folder = folder.toAbsolutePath();
        this.rules = new PathRules(hidden.stream().map(disk::withoutLinks).collect(Collectors.toSet()), disk);
        this.homePrefix = "meridian-child-" + Integer.toHexString(this.folder.hashCode()) + "-";
        delete(folder);
        // A crash has left these.
        PathRules.entries(Path.of(System.getProperty("java.io.tmpdir"))).stream()
                .filter(each -> String.valueOf(each.getFileName()).startsWith(homePrefix))
                .forEach(Sandboxes::delete);
        // It can claim its cgroup only while it is alone there.
        Kernel.CGROUPS.removeUnused();
    }

    /** @param name for its folder */
    public Sandbox create(String name) {
        long mark = Machine.randomness().nextLong() >>> 2;
        return new Sandbox(this, folder.resolve(name.replaceAll("[^\\w.-]", "_") + "-" + Long.toHexString(mark)), mark);
    }

    /** Returns the memory of the machine, or the lower limit of the container or service; 0 on other systems than Linux. */
    public static long machineMemoryBytes() {
        return Kernel.MEMORY_BYTES;
    }

    /** Returns what is not restricted on this node; nothing if all is. */
    public List<String> gaps() {
        return Stream.concat(
                        config.mode() == SandboxConfig.Mode.OFF
                                ? Stream.of("any access: node.sandbox is off")
                                : Kernel.LANDLOCK.gaps().stream(),
                        Stream.of("processor time, and bursts of memory or processes: the node may not use cgroups")
                                .filter(_ -> Kernel.CGROUPS.parents().isEmpty()))
                .toList();
    }

    Child start(Sandbox sandbox, ProcessBuilder builder) throws IOException {
        try {
            Refusal.unless(
                    config.mode() != SandboxConfig.Mode.REQUIRED || Kernel.LANDLOCK.scopes() != 0,
                    REFUSED,
                    "node.sandbox is required, but the kernel does not restrict "
                            + String.join("; ", Kernel.LANDLOCK.gaps()));
            if (config.mode() != SandboxConfig.Mode.OFF) {
                builder.environment()
                        .entrySet()
                        .removeIf(each -> !sandbox.variables.contains(each.getKey())
                                && Machine.variable(each.getKey()).equals(Optional.of(each.getValue())));
            }
            Optional<Cgroups.Group> cgroup = IS_SUPPORTED ? createCgroup(sandbox) : Optional.empty();
            if (IS_SUPPORTED) {
                builder.command(Stream.concat(launcher(sandbox, cgroup).stream(), builder.command().stream())
                        .toList());
            } else if (sandbox.leadsSession) {
                builder.command().addFirst("setsid");
            }
            return watch(new Child(builder.start(), sandbox, cgroup, this));
        } catch (IOException | RuntimeException e) {
            sandbox.discard();
            throw e;
        }
    }

    Child delegate(Sandbox sandbox, Sandbox.Delegate delegate, boolean canJoinCgroups)
            throws IOException, InterruptedException {
        Optional<Cgroups.Group> cgroup = Optional.empty();
        try {
            cgroup = canJoinCgroups ? createCgroup(sandbox) : Optional.empty();
            Confinement confinement = new Confinement(
                    rules.mounts(sandbox.paths),
                    SeccompFilter.inNamespaces(IS_ARM),
                    fileBytesMax(sandbox),
                    limitMemory(sandbox),
                    sandbox.tasks,
                    sandbox.cpus,
                    cgroup.map(Cgroups.Group::entrances).orElse(List.of()));
            return watch(new Child(delegate.start(confinement), sandbox, cgroup, this));
        } catch (IOException | InterruptedException | RuntimeException e) {
            cgroup.ifPresent(Cgroups.Group::remove);
            sandbox.discard();
            throw e;
        }
    }

    private Child watch(Child child) {
        CompletableFuture<?> watcher = Tasks.run(child::watch);
        watchers.put(child, watcher);
        watcher.whenComplete((_, _) -> watchers.remove(child));
        return child;
    }

    private Optional<Cgroups.Group> createCgroup(Sandbox sandbox) throws IOException {
        return Kernel.CGROUPS.create(limitMemory(sandbox), sandbox.tasks, sandbox.cpus);
    }

    /** Applies the node's maximum, and returns the limit for a cgroup. That also counts the page cache, so it is higher. */
    private long limitMemory(Sandbox sandbox) {
        long most = config.memoryMax() > 0 ? config.memoryMax() : Kernel.MEMORY_BYTES / 4 * 3;
        sandbox.memory(Math.min(sandbox.memoryBytes, most));
        long bytes = sandbox.cachesFiles ? most : sandbox.memoryBytes;
        return bytes + bytes / 8 + CGROUP_HEADROOM_BYTES;
    }

    private static OptionalLong fileBytesMax(Sandbox sandbox) {
        return sandbox.diskLimits.stream()
                .filter(limit -> limit.coversAllWrites)
                .mapToLong(DiskLimit::fileBytesMax)
                .min();
    }

    private List<String> launcher(Sandbox sandbox, Optional<Cgroups.Group> cgroup) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(LAUNCHER_OPTIONS);
        command.addAll(List.of("-cp", locationOf(SandboxMain.class).toString(), SandboxMain.class.getName()));
        BiConsumer<String, Object> option = (name, value) -> command.addAll(List.of(name, value.toString()));
        option.accept("parent", ProcessHandle.current().pid());
        option.accept("leads", sandbox.leadsSession ? "session" : "group");
        option.accept("nice", NICENESS);
        option.accept("mark", sandbox.mark);
        fileBytesMax(sandbox).ifPresent(bytes -> option.accept("file-size", bytes));
        Landlock kernel = Kernel.LANDLOCK;
        if (config.mode() != SandboxConfig.Mode.OFF && kernel.isUsable()) {
            long ports = kernel.portRights() & (sandbox.connectsAnywhere ? Landlock.BIND : ~0L);
            option.accept("ruleset", kernel.fileRights() + ":" + ports + ":" + kernel.scopes());
            option.accept(
                    "seccomp",
                    SeccompFilter.of(IS_ARM, sandbox.connectsAnywhere, !sandbox.diskLimits.isEmpty()).stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(":")));
            Stream.of(system(), rules.of(sandbox.paths))
                    .forEach(each -> each.forEach(
                            (path, rights) -> option.accept("path", (rights & kernel.fileRights()) + ":" + path)));
            Map.of(Landlock.BIND, sandbox.bindPorts, Landlock.CONNECT, sandbox.connectPorts)
                    .forEach((right, all) -> all.stream()
                            .filter(_ -> (ports & right) != 0)
                            .forEach(port -> option.accept("port", right + ":" + port)));
        }
        // These come last, so that the launcher's own memory and threads count as little as possible.
        cgroup.ifPresentOrElse(
                group -> group.entrances().forEach(file -> option.accept("cgroup", file)),
                () -> option.accept("tasks", Kernel.TASKS_MAX));
        command.add("--");
        return command;
    }

    /** Found only once, so that a child cannot add a file for its next start by making it public. */
    private synchronized Map<Path, Long> system() {
        if (system == null) {
            system = rules.system();
        }
        return system;
    }

    /**
     * Deletes a folder that a child has written to. That may have left folders without permissions, or files of subordinate users, or may
     * still swap a folder for a link. Unlike the node's own code, {@code rm} copes with all of them.
     */
    public static void delete(Path folder) {
        try {
            if (Machine.disk().exists(folder)
                    && new ProcessBuilder("sh", "-c", DELETE, "sh", folder.toString())
                                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                                    .start()
                                    .waitFor()
                            != 0) {
                LOG.warn("Failed to delete {}", folder);
            }
        } catch (IOException e) {
            LOG.warn("Failed to delete {}: {}", folder, e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the children, which their components have stopped, have been cleaned up. */
    @Override
    public void close() {
        CompletableFuture.allOf(watchers.values().toArray(CompletableFuture<?>[]::new))
                .orTimeout(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
                .exceptionally(_ -> null)
                .join();
    }

    /** A file that cannot be read is left to the child, which reports what it lacks. */
    void refresh(Path copy, Path original) {
        try {
            byte[] content = disk.read(original);
            if (!disk.exists(copy) || !Arrays.equals(content, disk.read(copy))) {
                disk.replace(copy, content);
            }
        } catch (UncheckedIOException e) {
            LOG.debug("Failed to copy {}", original, e);
        }
    }

    /** Returns the jar or the folder of a class. */
    private static Path locationOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
