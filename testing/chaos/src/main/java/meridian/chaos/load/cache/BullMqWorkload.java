package meridian.chaos.load.cache;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import meridian.cache.cli.RespClient;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.ChildLauncher;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Workload;
import meridian.chaos.load.WorkloadContext;
import meridian.testkit.Await;

/** Runs {@code bullmq.cjs} against a persistent cache. Every acknowledged job has to be completed in the end. */
public final class BullMqWorkload implements Workload {
    private static final int JOBS_MIN = 100;
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    private final WorkloadContext stage;
    private final Queue<String> output = new ConcurrentLinkedQueue<>();
    private final Process clients;
    private final Thread reader;

    public BullMqWorkload(WorkloadContext stage) {
        this.stage = stage;
        awaitReplicas();
        this.clients = launch(stage);
        this.reader = Thread.ofPlatform()
                .daemon()
                .start(() -> clients.inputReader(StandardCharsets.UTF_8).lines().forEach(output::add));
    }

    public static String settings(String persistence) {
        return "cache: {persistence: " + persistence
                + ", shards: 3, copies: 2, memory: 40%, aof-rewrite-min-size: 1MiB}\n";
    }

    private static Process launch(WorkloadContext stage) {
        try (InputStream script = Objects.requireNonNull(BullMqWorkload.class.getResourceAsStream("bullmq.cjs"))) {
            List<String> command = new ArrayList<>(List.of(
                    "node",
                    "--eval",
                    new String(script.readAllBytes(), StandardCharsets.UTF_8),
                    stage.prefix(),
                    Integer.toString(stage.slowdown()),
                    stage.endpoints()
                            .getFirst()
                            .certificates()
                            .map(Path::toString)
                            .orElse("")));
            stage.endpoints().forEach(node -> command.add(node.port("cache").toString()));
            return ChildLauncher.start(new ProcessBuilder(command).redirectErrorStream(true));
        } catch (IOException e) {
            throw new ChaosFailure("Failed to start Node.js: " + e.getMessage(), e);
        }
    }

    @Override
    public String name() {
        return stage.name();
    }

    @Override
    public void start() {
        Await.until("the first jobs", WAIT_MAX, () -> count().operations() >= JOBS_MIN || !reader.isAlive());
        Finding.require(
                reader.isAlive(), "it needs Node.js, and npm's bullmq in NODE_PATH:%n%s", Finding.lines(output));
    }

    @Override
    public void awaitReplicas() {
        awaitReply(stage.endpoints().getFirst(), "\\[:1, :[2-9]]", "waitaof", "1", "2", "1000");
    }

    @Override
    public void awaitFailover(Endpoint node) {
        awaitReply(node, "\\+OK", "mset", "a", "", "b", "", "c", "");
    }

    private static void awaitReply(Endpoint node, String regex, String... command) {

        Await.until(command[0] + " succeeds through " + node.node(), WAIT_MAX, () -> {
            try (RespClient cache = CacheWorkload.connect(node)) {
                return cache.request(command).toString().matches(regex);
            } catch (UncheckedIOException _) {
                return false;
            }
        });
    }

    @Override
    public void stop() {
        awaitReplicas();
        try {
            clients.getOutputStream().close();
        } catch (IOException e) {
            throw new ChaosFailure("Failed to stop BullMQ: " + e.getMessage(), e);
        }
        Await.until("BullMQ's queues are drained", WAIT_MAX, () -> !reader.isAlive());
    }

    @Override
    public Count count() {
        return new Count(jobs(output, "added ").size(), jobs(output, "unknown ").size());
    }

    private static Set<String> jobs(Collection<String> lines, String event) {
        return lines.stream()
                .filter(line -> line.startsWith(event))
                .map(line -> line.substring(event.length()))
                .collect(Collectors.toSet());
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        return List.of(check(List.copyOf(output)));
    }

    static Finding check(List<String> lines) {
        return Finding.of("every acknowledged job is completed", () -> {
            Set<String> added = jobs(lines, "added ");
            Set<String> completed = jobs(lines, "completed ");
            List<String> lost = added.stream()
                    .filter(job -> !completed.contains(job))
                    .sorted()
                    .toList();
            Finding.require(lines.contains("done"), "the clients exited early");
            Finding.require(added.size() >= JOBS_MIN, "only %d jobs were acknowledged", added.size());
            Finding.require(
                    lost.isEmpty(),
                    "%d of %d jobs are lost, such as %s",
                    lost.size(),
                    added.size(),
                    lost.stream().limit(5).toList());
        });
    }

    @Override
    public void save(Path folder) {
        Folders.write(folder.resolve(name() + ".txt"), Finding.lines(output));
    }

    @Override
    public void close() {
        clients.destroyForcibly();
    }
}
