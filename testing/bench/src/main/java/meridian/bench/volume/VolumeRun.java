package meridian.bench.volume;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.process.ProcessUsage;
import meridian.bench.volume.GrowthReport.Cost;
import meridian.server.Tasks;

/** The phases of {@code bench volume}. */
final class VolumeRun {
    private static final long BACKUP_SPACE_MAX = 1L << 30;

    /** After the deletion a node may keep a tenth of its size, and this much for its logs. */
    private static final long LOG_BYTES_MAX = 128 << 20;

    /** The change before an incremental backup writes this many keys and objects again. */
    private static final int CHANGED = 1000;

    private static final int ROUNDS = 3;

    private final PrintWriter out;
    private final long batches;
    private final long objectCount;
    private final Duration idle;
    private final Path results;
    private final KeySet keys;
    private final List<Part> parts;
    private long backupSpace;

    private record Part(String name, DataSet data, long count, long changed) {}

    VolumeRun(PrintWriter out, long batches, long objectCount, Duration idle, Path results) {
        this.out = out;
        this.batches = batches;
        this.objectCount = objectCount;
        this.idle = idle;
        this.results = results;
        this.keys = new KeySet(new Workers(out));
        this.parts = Stream.of(
                        new Part("keys", keys, batches, CHANGED / KeySet.BATCH),
                        new Part("objects", new ObjectSet(new Workers(out)), objectCount, CHANGED))
                .filter(part -> part.count > 0)
                .toList();
    }

    void run(Path work, Cleanup cleanup) {
        Path backups = work.resolve("backups");
        // A comparison of replicas runs a fiftieth of the time, but then for minutes, which would distort a short
        // measurement.
        withCluster(work.resolve("loaded"), settings(backups, "0s"), cleanup, this::loadAndMeasure);
        Folders.delete(work.resolve("loaded"));
        withCluster(work.resolve("restored"), settings(backups, "5m"), cleanup, cluster -> {
            phase(cluster, "restore into a new cluster", () -> cluster.restore(backups));
            repair(cluster);
            delete(cluster);
        });
        if (backupSpace > BACKUP_SPACE_MAX) {
            throw new BenchFailure(
                    "A node grew by " + (backupSpace >> 20) + " MiB during a backup; the limit is 1 GiB.");
        }
        out.println("No node exited, the data was equal, and the disk space returned.");
    }

    private static Path settings(Path backups, String verifyEvery) {
        return Folders.write(backups.resolveSibling("settings.yaml"), """
                backup: {to: {url: "%s"}, every: 0s, rate: 1GiB}
                files: {upkeep: 30s, garbage-grace: 30s}
                spaces: {history: 1m, verify-every: %s}
                """.formatted(backups, verifyEvery));
    }

    private void withCluster(Path data, Path settings, Cleanup cleanup, Consumer<VolumeCluster> work) {
        VolumeCluster cluster = new VolumeCluster(Folders.create(data), settings);
        try (Cleanup.Step _ = cleanup.later(() -> Folders.copyLogs(data, results.resolve("logs")));
                Cleanup.Step _ = cleanup.later(cluster::down)) {
            work.accept(cluster);
        }
    }

    private void loadAndMeasure(VolumeCluster cluster) {
        phase(cluster, "start", cluster::create);
        if (batches > 0) {
            cluster.run("space", "create", KeySet.SPACE, "--sharded");
        }
        if (objectCount > 0) {
            cluster.run("files", "mb", "s3://" + ObjectSet.BUCKET);
        }
        GrowthReport report = new GrowthReport(measure(cluster, 0, 1), measure(cluster, 1, 10));
        out.println("\n" + report.text());
        Folders.write(results.resolve("volume.txt"), report.text());
        Folders.write(results.resolve("volume.svg"), report.svg());
    }

    private static long tenths(Part part, int tenths) {
        return Math.ceilDiv(part.count * tenths, 10);
    }

    /** Loads the data between two tenths, and measures the costs at that size. */
    private Map<String, Cost> measure(VolumeCluster cluster, int from, int to) {
        Map<String, Cost> costs = new LinkedHashMap<>();
        for (Part part : parts) {
            Runnable load = () -> phase(
                    cluster,
                    "load " + part.name + " to " + 10 * to + " %",
                    () -> part.data.load(cluster, tenths(part, from), tenths(part, to)));
            if (part.data.equals(keys)) {
                costs.put("longest write during the load, s", Cost.of(keys.probe(cluster, load)));
            } else {
                load.run();
            }
        }
        cluster.awaitHealthy();

        backUp(cluster, "backup");
        costs.put("incremental backup, s", rounds(() -> {
            parts.forEach(part -> part.data.load(cluster, 0, Math.min(part.changed, tenths(part, 1))));
            return backUp(cluster, "incremental backup");
        }));
        pause(idle);
        costs.put("idle CPU of all nodes, % of a core", rounds(() -> idlePercent(cluster)));
        costs.put("status, s", rounds(() -> phase(cluster, "status", () -> cluster.run("status"))));
        if (objectCount > 0) {
            costs.put("repair of one chunk, s", rounds(() -> ObjectSet.repairOneChunk(cluster)));
        }
        costs.put("restart of a node, s", rounds(() -> {
            cluster.stopLast();
            return phase(cluster, "restart a node", cluster::up);
        }));
        // This comes last, because the new shards then rewrite their files, which takes CPU and disk space.
        if (batches > 0) {
            costs.put(
                    "longest write during a split, s",
                    Cost.of(keys.probe(
                            cluster,
                            () -> phase(cluster, "split", () -> cluster.run("space", "split", KeySet.SPACE)))));
        }
        costs.forEach((name, value) -> out.println("    " + name + ": " + value.text()));
        return costs;
    }

    private static Cost rounds(DoubleSupplier measurement) {
        return Cost.of(DoubleStream.generate(measurement).limit(ROUNDS).toArray());
    }

    private static void pause(Duration time) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private double idlePercent(VolumeCluster cluster) {
        ProcessUsage before = ProcessUsage.of(cluster.processIds());
        double seconds = phase(cluster, "idle", () -> pause(idle.dividedBy(ROUNDS)));
        return ProcessUsage.of(cluster.processIds()).since(before).cpuMicros() / seconds / 1e4;
    }

    private double backUp(VolumeCluster cluster, String name) {
        List<Long> before = cluster.diskBytes();
        AtomicLong growth = new AtomicLong();
        double seconds = phase(
                cluster,
                name,
                () -> Workers.await(Tasks.run(() -> cluster.run("backup", "now")), Duration.ofMillis(500), () -> {
                    List<Long> now = cluster.diskBytes();
                    IntStream.range(0, now.size())
                            .forEach(node -> growth.accumulateAndGet(now.get(node) - before.get(node), Math::max));
                }));
        out.println("    a node grew by at most " + (growth.get() >> 20) + " MiB");
        backupSpace = Math.max(backupSpace, growth.get());
        return seconds;
    }

    /** One comparison through the repaired node covers both the restore and the repair. */
    private void repair(VolumeCluster cluster) {
        cluster.stopLast();
        phase(cluster, "repair a wiped node", () -> cluster.up("--rejoin=" + VolumeCluster.LAST));
        if (VolumeCluster.sum(cluster.volumes(VolumeCluster.LAST)) < ObjectSet.chunkBytes(objectCount)) {
            throw new BenchFailure("The status is healthy, but the wiped node lacks chunks.");
        }
        parts.forEach(part -> phase(cluster, "compare " + part.name, () -> part.data.verify(cluster, part.count)));
    }

    private void delete(VolumeCluster cluster) {
        long limit = Collections.max(cluster.diskBytes()) / 10 + LOG_BYTES_MAX;
        parts.forEach(part -> phase(cluster, "delete " + part.name, () -> part.data.delete(cluster, part.count)));
        String goal = "each node has no chunks and at most " + (limit >> 20) + " MiB";
        phase(
                cluster,
                "wait until " + goal,
                () -> cluster.await(
                        goal,
                        Duration.ofSeconds(2),
                        () -> Collections.max(cluster.diskBytes()) <= limit
                                && VolumeCluster.NODES.stream()
                                        .allMatch(node -> cluster.volumes(node).isEmpty())));
        parts.forEach(part -> part.data.verify(cluster, 0));
        cluster.requireAlive();
    }

    /** Returns the seconds that the work took. */
    private double phase(VolumeCluster cluster, String name, Runnable work) {
        out.println(name);
        ProcessUsage before = ProcessUsage.of(cluster.processIds());
        long begin = Machine.ticker().nanos();
        work.run();
        double seconds = Machine.ticker().since(begin).toMillis() / 1e3;
        ProcessUsage used = ProcessUsage.of(cluster.processIds()).since(before);
        out.printf(
                Locale.ROOT,
                "    %.1f s; nodes: %.1f s of CPU, %d MiB resident, %s MiB on disk%n",
                seconds,
                used.cpuMicros() / 1e6,
                used.residentBytes() >> 20,
                cluster.diskBytes().stream().map(bytes -> bytes >> 20).toList());
        return seconds;
    }
}
