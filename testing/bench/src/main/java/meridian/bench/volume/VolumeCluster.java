package meridian.bench.volume;

import java.io.IOException;
import java.net.URI;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.AccessKey;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.files.S3Suite;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.FreePorts;
import meridian.s3.S3Client;
import meridian.s3.SigV4;
import meridian.server.Tasks;

/** Three nodes with a heap of 1 GiB each, operated through the command line. */
final class VolumeCluster {
    static final String LAST = "n3";
    static final List<String> NODES = List.of("n1", "n2", LAST);

    private static final int PORTS_PER_NODE = 10;
    private static final Duration COMMAND_MAX = Duration.ofHours(3);
    private static final Duration WAIT_MAX = Duration.ofMinutes(20);

    private final Path data;
    private final Path settings;
    private final List<Address> ports = FreePorts.findPattern(
            IntStream.range(0, NODES.size() * PORTS_PER_NODE).boxed().toList());
    private volatile List<Long> processIds = List.of();

    VolumeCluster(Path data, Path settings) {
        this.data = data;
        this.settings = settings;
    }

    List<Address> endpoints() {
        return IntStream.range(0, NODES.size())
                .mapToObj(node -> ports.get(node * PORTS_PER_NODE))
                .toList();
    }

    List<S3Client> s3() {
        return endpoints().stream()
                .map(node -> new S3Client(
                        URI.create("http://127.0.0.1:" + (node.port() + S3Suite.MERIDIAN.portStep())),
                        SigV4.ANY_REGION,
                        AccessKey.OPEN,
                        Optional.empty(),
                        Duration.ofMinutes(2),
                        5))
                .toList();
    }

    List<Long> processIds() {
        return processIds;
    }

    /** Returns the output of a command that must succeed. */
    String run(String... words) {
        List<String> command = Stream.concat(
                        Stream.of(
                                "env",
                                "MERIDIAN_DATA=" + data,
                                EtcdCommand.home().resolve("meridian").toString()),
                        Stream.of(words))
                .toList();
        CompletableFuture<String> output =
                Tasks.supply(() -> ChildProcess.output(command, COMMAND_MAX).collect(Collectors.joining("\n")));
        Workers.await(output, Duration.ofSeconds(1), this::requireAlive);
        return output.join();
    }

    void create() {
        up("--config=" + settings, "--base-port=" + ports.getFirst().port());
    }

    void restore(Path backups) {
        run(
                "backup",
                "restore",
                backups.toString(),
                "--config=" + settings,
                "--base-port=" + ports.getFirst().port());
        up();
    }

    /** Starts the nodes that do not run, and waits until all replicas are complete. */
    void up(String... options) {
        run(Stream.concat(Stream.of("up", "--heap=1g"), Stream.of(options)).toArray(String[]::new));
        processIds = NODES.stream()
                .map(node -> ProcessHandle.allProcesses()
                        .filter(process -> process.info()
                                .commandLine()
                                .orElse("")
                                .contains(data.resolve(node).toString()))
                        .mapToLong(ProcessHandle::pid)
                        .min()
                        .orElseThrow(() -> new BenchFailure(node + " has exited. See its log.")))
                .toList();
        awaitHealthy();
    }

    void awaitHealthy() {
        run("status", "--wait=" + COMMAND_MAX.toSeconds());
    }

    void stopLast() {
        requireAlive();
        ProcessHandle last = ProcessHandle.of(processIds.getLast()).orElseThrow();
        processIds = processIds.subList(0, NODES.size() - 1);
        last.destroy();
        await(LAST + " has stopped", Duration.ofMillis(100), () -> !last.isAlive());
    }

    void down() {
        processIds = List.of();
        run("down");
    }

    void requireAlive() {
        for (long id : processIds) {
            if (ProcessHandle.of(id).isEmpty()) {
                throw new BenchFailure("The node with the process id " + id + " has exited. See its log.");
            }
        }
    }

    void await(String what, Duration interval, BooleanSupplier condition) {
        for (long begin = Machine.ticker().nanos();
                !condition.getAsBoolean();
                LockSupport.parkNanos(interval.toNanos())) {
            requireAlive();
            if (Machine.ticker().since(begin).compareTo(WAIT_MAX) > 0) {
                throw new BenchFailure("Waited " + WAIT_MAX.toMinutes() + " minutes in vain until " + what + ".");
            }
        }
    }

    /** Returns the size of each node's folder. */
    List<Long> diskBytes() {
        return NODES.stream().map(node -> sum(sizes(data.resolve(node)))).toList();
    }

    Map<Path, Long> volumes(String node) {
        Map<Path, Long> sizes = sizes(data.resolve(node));
        sizes.keySet().removeIf(file -> !file.toString().endsWith(".volume"));
        return sizes;
    }

    static long sum(Map<Path, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** A file with several hard links counts once, and one that is deleted meanwhile does not count. */
    private static Map<Path, Long> sizes(Path folder) {
        Map<Path, Long> sizes = new HashMap<>();
        Set<Object> seen = new HashSet<>();
        try {
            Files.walkFileTree(folder, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(file, seen.add(attributes.fileKey()) ? attributes.size() : 0);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException error) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new BenchFailure("Cannot read " + folder + ": " + e.getMessage(), e);
        }
        return sizes;
    }
}
