package meridian.testcluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.net.LinkShape;
import meridian.node.FolderLock;
import meridian.raft.UnstartedMember;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real nodes in the test's process, on free loopback ports. Node 0 has the id {@code n1}.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start(3, new CacheComponent())) {
 *     int port = cluster.port(0, "cache");
 *     cluster.cut(2);
 * }
 * }</pre>
 *
 * An error that would have stopped a node's process, or an uncaught exception in one of its threads, fails {@link #close}.
 */
public final class TestCluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);

    private static final long DISK_BYTES = 10L << 30;

    static final String DATA = "data";
    static final ObjectMapper YAML = new YAMLMapper();

    /** The cluster that a thread works for. Threads inherit it from the test that opened the cluster, or from a node's start. */
    private static final InheritableThreadLocal<TestCluster> OWNER = new InheritableThreadLocal<>();

    private final Path home;
    private final List<Component<?>> components;
    private final Runnable cleanup;
    private final List<Path> files;
    private final Set<Integer> removed = ConcurrentHashMap.newKeySet();
    private final Map<Integer, TestNode> running = new ConcurrentHashMap<>();
    private final Map<Integer, BackgroundStart> starting = new ConcurrentHashMap<>();
    private final Map<Integer, Double> freeDiskShares = new ConcurrentHashMap<>();
    private final Queue<AssertionError> fatalErrors = new ConcurrentLinkedQueue<>();

    private record BackgroundStart(Thread thread, CompletableFuture<Boolean> result) {}

    private TestCluster(Path home, List<Component<?>> components, Runnable cleanup) {
        this.home = home;
        this.components = List.copyOf(components);
        this.cleanup = cleanup;
        this.files = new CopyOnWriteArrayList<>(Machine.disk().list(home.resolve(DATA)).stream()
                .filter(file -> file.toString().endsWith(".yaml"))
                .sorted()
                .toList());
    }

    /** Starts nodes of one region, and returns when all are ready. */
    public static TestCluster start(int nodes, Component<?>... components) {
        return ofSize(nodes).with(components).start();
    }

    public static ClusterBuilder ofSize(int nodes) {
        return new ClusterBuilder(Collections.nCopies(nodes, "local"));
    }

    /** One node for each region. A region may be repeated. */
    public static ClusterBuilder inRegions(String... regions) {
        return new ClusterBuilder(List.of(regions));
    }

    /** Starts the nodes whose configuration files are in {@code home/data}, as {@code meridian up} writes them. */
    public static TestCluster open(Path home, List<Component<?>> components) {
        return open(home, components, () -> {});
    }

    static TestCluster open(Path home, List<Component<?>> components, Runnable cleanup) {
        TestCluster cluster = new TestCluster(home, components, cleanup);
        Thread.setDefaultUncaughtExceptionHandler(TestCluster::uncaught);
        OWNER.set(cluster);
        try {
            cluster.start();
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            try (cluster) {
                throw e;
            }
        }
    }

    /** Runs on the thread that has failed. */
    private static void uncaught(Thread thread, Throwable error) {
        LOG.error("Thread {} died", thread.getName(), error);
        Optional.ofNullable(OWNER.get())
                .ifPresent(cluster -> cluster.fatal("Thread " + thread.getName() + " died", error));
    }

    private void fatal(String message, Throwable cause) {
        fatalErrors.add(new AssertionError(message, cause));
    }

    /** The folder that contains {@code data}. Tests may put their own files here. */
    public Path home() {
        return home;
    }

    public List<Component<?>> components() {
        return components;
    }

    /** A running node applies changes of this file as usual. */
    public Path configFile(int node) {
        return files.get(node);
    }

    public Path dataFolder(int node) {
        return home.resolve(DATA).resolve("n" + (node + 1));
    }

    /** Changes when the node restarts. */
    public String ownerSecret(int node) {
        return FolderLock.holder(dataFolder(node))
                .flatMap(FolderLock.Holder::ownerSecret)
                .orElseThrow();
    }

    /** The files below {@link #home} that contain an ASCII text. Stop the nodes first. */
    public List<Path> filesContaining(String text) {
        Disk disk = Machine.disk();
        return disk.walk(home).stream()
                .filter(file -> new String(disk.read(file), StandardCharsets.ISO_8859_1).contains(text))
                .map(home::relativize)
                .toList();
    }

    /** The port of a configuration section's {@code listen} key, such as {@code client} or {@code metrics}. */
    public int port(int node, String section) {
        try {
            String listen = YAML.readTree(Machine.disk().read(configFile(node)))
                    .required(section)
                    .required("listen")
                    .asText();
            return Address.parse(listen).port();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A running node's store, and what its components provide. */
    public NodeContext node(int node) {
        return running(node).node().context();
    }

    /** A component of a running node, by its name. */
    public RunningComponent component(int node, String name) {
        return running(node).node().component(name).orElseThrow();
    }

    public List<Integer> runningNodes() {
        return running.keySet().stream().sorted().toList();
    }

    private TestNode running(int node) {
        return Objects.requireNonNull(running.get(node), () -> "node " + node + " is stopped");
    }

    /** Makes a node's disk report that this share of its 10 GiB is free. Its reserve is a tenth. */
    public void setFreeDisk(int node, double share) {
        freeDiskShares.put(node, share);
    }

    private Environment ports(int node) {
        Environment machine = Environment.ofMachine();
        Disk disk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                    Double share = freeDiskShares.get(node);
                    try {
                        return share != null && method.getName().equals("space")
                                ? new Disk.Space((long) (share * DISK_BYTES), DISK_BYTES)
                                : method.invoke(machine.disk(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
        return new Environment(machine.clock(), machine.ticker(), machine.randomness(), disk);
    }

    /** Drops all traffic between this node and the others, in both directions. */
    public void cut(int node) {
        shape(node, LinkShape.severed());
        awaitLeaderAmong(other -> other != node);
    }

    /** Drops all traffic between two nodes, which both still reach the others. */
    public void cut(int node, int other) {
        shape(node, other, LinkShape.severed());
    }

    /** Simulates a round-trip time between the node and all others, until {@link #heal}. */
    public void delay(int node, Duration roundTrip) {
        shape(node, LinkShape.delayed(roundTrip.dividedBy(2), Duration.ZERO));
    }

    public void heal(int node) {
        shape(node, LinkShape.NONE);
        awaitLeaderAmong(_ -> true);
    }

    private void shape(int node, LinkShape shape) {
        for (int other : running.keySet()) {
            if (other != node) {
                shape(node, other, shape);
            }
        }
    }

    private void shape(int node, int other, LinkShape shape) {
        node(node).links().shape(id(other), shape);
        node(other).links().shape(id(node), shape);
    }

    private NodeId id(int node) {
        return running(node).config().node().id();
    }

    /** Waits until these nodes are ready, if they are a majority. Otherwise a test's next write would race the election. */
    private void awaitLeaderAmong(Predicate<Integer> chosen) {
        List<Integer> nodes = running.keySet().stream().filter(chosen).toList();
        if (nodes.size() > (files.size() - removed.size()) / 2) {
            nodes.forEach(node -> running(node).awaitReady());
        }
    }

    /** Stops a node, and returns when the others have a leader, if they are a majority. */
    public void stop(int node) {
        running(node).close();
        running.remove(node);
        awaitLeaderAmong(_ -> true);
    }

    /**
     * Stops a node as the others see a crash: its child processes get SIGKILL, and it can hand nothing over. It still closes its own
     * files, since it shares the test's process.
     */
    public void kill(int node) {
        NodeId killed = id(node);
        shape(node, LinkShape.severed());
        killChildren(node);
        stop(node);
        running.keySet().forEach(other -> node(other).links().shape(killed, LinkShape.NONE));
    }

    private void killChildren(int node) {
        ProcessHandle.current()
                .descendants()
                .filter(child -> hasOpenFileIn(child, dataFolder(node)))
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
    }

    private static boolean hasOpenFileIn(ProcessHandle process, Path folder) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        try (Stream<Path> open = Files.list(proc.resolve("fd"))) {
            return Stream.concat(Stream.of(proc.resolve("cwd")), open).anyMatch(link -> pointsInto(link, folder));
        } catch (IOException | UncheckedIOException _) {
            return false; // The process has exited.
        }
    }

    private static boolean pointsInto(Path link, Path folder) {
        try {
            return Files.readSymbolicLink(link).startsWith(folder);
        } catch (IOException _) {
            return false; // The file was closed.
        }
    }

    /** Stops all nodes, also those that are starting in the background. */
    public void stop() {
        starting.values().forEach(start -> start.thread.interrupt());
        starting.values()
                .forEach(start -> start.result.exceptionally(_ -> false).join());
        starting.clear();
        inParallel(running.keySet().stream()
                .map(node ->
                        (Task) () -> Optional.ofNullable(running.remove(node)).ifPresent(TestNode::close))
                .toList());
    }

    /** Starts all stopped nodes, and returns when all are ready. */
    public void start() {
        startOnly(IntStream.range(0, files.size()).toArray());
    }

    /** Starts these nodes if they are stopped. With the running ones they must be a majority. */
    public void startOnly(int... nodes) {
        inParallel(IntStream.of(nodes)
                .filter(node -> !running.containsKey(node) && !removed.contains(node))
                .mapToObj(node -> (Task) () -> {
                    BackgroundStart begun = starting.get(node);
                    if (begun == null) {
                        startNode(node);
                    } else {
                        Await.until(ClusterBuilder.id(node) + " has started", begun.result::isDone);
                        begun.result.join();
                    }
                })
                .toList());
        starting.clear();
        awaitLeaderAmong(_ -> true);
    }

    private void startNode(int node) throws InterruptedException {
        running.put(node, TestNode.start(configFile(node), components, ports(node), (what, cause) -> {
            if (!removed.contains(node)) {
                fatal(what, cause);
            }
        }));
    }

    /** Begins to start one node, which may wait for others. It is among the running nodes once it has started. */
    public void startInBackground(int node) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            OWNER.set(this);
            try {
                startNode(node);
                result.complete(true);
            } catch (InterruptedException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        starting.put(node, new BackgroundStart(thread, result));
    }

    /** Throws the error with which a start in the background has failed, if one has. */
    public void requireNoFailedStart() {
        starting.values().forEach(start -> start.result.getNow(true));
    }

    /** Waits for an error that would have stopped a node's process, and returns it. It no longer fails the test. */
    public Throwable awaitFatalError() {
        Await.until("a fatal error", () -> !fatalErrors.isEmpty());
        return Objects.requireNonNull(fatalErrors.remove().getCause());
    }

    /** Adds a voter with the settings of a running node, and returns its number when it is ready. */
    public int add() {
        return add(false);
    }

    /** Adds a voter or a learner, as {@link #add()} does. */
    public int add(boolean asLearner) {
        return add(asLearner, Optional.empty());
    }

    /** Adds a voter in a region, as {@link #add()} does. */
    public int addIn(String region) {
        return add(false, Optional.of(region));
    }

    private int add(boolean asLearner, Optional<String> region) {
        int node = files.size();
        int template = Collections.min(running.keySet());
        try {
            ObjectNode file = (ObjectNode) YAML.readTree(Machine.disk().read(configFile(template)));
            file.withObjectProperty("node").put("id", ClusterBuilder.id(node)).put("data", ClusterBuilder.id(node));
            region.ifPresent(name -> file.withObjectProperty("node").put("region", name));
            ClusterBuilder.assignPorts(file, components, FreePorts.take(1));
            ClusterBuilder.addMember(file.withArray("/cluster/members"), file);
            files.add(home.resolve(DATA).resolve(ClusterBuilder.id(node) + ".yaml"));
            Machine.disk().replace(configFile(node), YAML.writeValueAsBytes(file));
            Reply<Store.Members> reply = node(template)
                    .store()
                    .addMember(new UnstartedMember(
                            Address.parse(file.at("/peer/listen").asText()), asLearner))
                    .join();
            if (!(reply instanceof Reply.Done<Store.Members>)) {
                throw new AssertionError("Failed to add a member: " + reply);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start();
        return node;
    }

    /** @param removal takes the node out of the cluster; it is then stopped, and its configuration file is deleted */
    public void remove(int node, Runnable removal) {
        removed.add(node);
        removal.run();
        Machine.disk().delete(configFile(node));
        stop(node);
    }

    /** Kills nodes for good, as if their machines had burnt. {@link #start} leaves them out. */
    public void lose(int... nodes) {
        IntStream.of(nodes).forEach(node -> shape(node, LinkShape.severed()));
        IntStream.of(nodes).forEach(node -> removed.add(node));
        List<NodeId> ids = IntStream.of(nodes).mapToObj(this::id).toList();
        for (int node : nodes) {
            killChildren(node);
            Objects.requireNonNull(running.remove(node)).close();
        }
        running.keySet().forEach(other -> ids.forEach(id -> node(other).links().shape(id, LinkShape.NONE)));
    }

    /** Gives a stopped node other ports, as if its machine had a new address. The files of the others still have the old one. */
    public void move(int node) {
        try {
            ObjectNode file = (ObjectNode) YAML.readTree(Machine.disk().read(configFile(node)));
            ClusterBuilder.assignPorts(file, components, FreePorts.take(1));
            ArrayNode members = file.withArray("/cluster/members");
            members.removeIf(member -> member.path("id").asText().equals(ClusterBuilder.id(node)));
            ClusterBuilder.addMember(members, file);
            Machine.disk().replace(configFile(node), YAML.writeValueAsBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void restart(int node) {
        stop(node);
        start();
    }

    private interface Task {
        void run() throws InterruptedException;
    }

    /** The first failure interrupts the other tasks, which may be waiting for the failed one. */
    private void inParallel(List<Task> tasks) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            ExecutorCompletionService<Boolean> results = new ExecutorCompletionService<>(threads);
            for (Task task : tasks) {
                results.submit(() -> {
                    OWNER.set(this);
                    task.run();
                    return true;
                });
            }
            for (int i = 0; i < tasks.size(); i++) {
                results.take().get();
            }
        } catch (ExecutionException e) {
            throw new AssertionError(String.valueOf(e.getCause()), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while nodes were starting or stopping", e);
        } finally {
            threads.shutdownNow();
        }
    }

    @Override
    public void close() {
        // A test that timed out still stops its nodes.
        Thread.interrupted();
        try {
            stop();
        } finally {
            if (OWNER.get() == this) {
                OWNER.remove();
            }
        }
        cleanup.run();
        if (!fatalErrors.isEmpty()) {
            throw fatalErrors.element();
        }
    }
}
