package meridian.flow;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.base.Disk;
import meridian.component.NodeContext;
import meridian.pipeline.Models;
import meridian.pipeline.WorkerApi;
import meridian.pipeline.WorkerPackage;
import meridian.server.ChildJvm;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.sandbox.Child;
import meridian.server.sandbox.Sandbox;

/** Starts worker processes from their package. */
final class Workers {
    /** Direct memory, classes, compiled code and stacks. */
    private static final long OVERHEAD_BYTES_MAX = 1L << 30;

    private static final long SERIAL_HEAP_BYTES_MAX = 2L << 30;
    private static final long CALL_SECONDS_MAX = 90;

    private final NodeContext node;
    private final Disk disk;
    private final WorkerPackage installation;
    private final long heapBytes;

    /** The clients of external clusters need these files for TLS. */
    private final List<Path> keyStores;

    Workers(NodeContext node, FlowConfig config) {
        this.node = node;
        this.disk = node.environment().disk();
        this.installation = new WorkerPackage(
                disk,
                config.workers()
                        .orElseGet(() -> Path.of(System.getProperty("meridian.build", ""), "workers"))
                        .toAbsolutePath());
        this.heapBytes = config.workerMemory();
        this.keyStores = config.clusters().values().stream()
                .flatMap(settings -> settings.entrySet().stream())
                .filter(setting -> setting.getKey().matches("security\\.ssl\\..*(key|trust)store"))
                .map(setting -> Path.of(setting.getValue()))
                .toList();
    }

    WorkerPackage installation() {
        return installation;
    }

    void requireInstalled() {
        installation.requireInstalled(node.links().self().name());
    }

    long memoryBytesMax() {
        return heapBytes + heapBytes / 8 + WorkerApi.managedBytes(heapBytes) + OVERHEAD_BYTES_MAX;
    }

    private Path scratch(String name) {
        return node.folder().resolve("flow").resolve(name).toAbsolutePath();
    }

    /** Creates the temporary folder of a worker, with the jars of its functions and its pinned models. */
    WorkerApi.Definition prepare(String name, String text, List<byte[]> jars, Map<String, String> models) {
        clear(name);
        disk.createPrivateFolder(scratch(name));
        List<Path> files = IntStream.range(0, jars.size())
                .mapToObj(i -> scratch(name).resolve("functions-" + i + ".jar"))
                .toList();
        IntStream.range(0, jars.size()).forEach(i -> disk.replace(files.get(i), jars.get(i)));
        Map<String, String> modelFiles = new HashMap<>();
        models.forEach((model, pinned) -> {
            Path file = scratch(name).resolve(model + ".zip");
            node.services()
                    .find(Models.class)
                    .orElseThrow(() -> new Refusal(UNAVAILABLE, "Models are not available yet."))
                    .copy(pinned, file);
            modelFiles.put(model, file.toString());
        });
        return new WorkerApi.Definition(text, files.stream().map(Path::toString).toList(), modelFiles);
    }

    void clear(String name) {
        disk.delete(scratch(name));
    }

    /** A worker learns the ports of brokers and databases only when it runs. */
    List<String> command(Sandbox sandbox, String name, String... options) {
        requireInstalled();
        sandbox.write(scratch(name)).connectAnywhere().memory(memoryBytesMax()).cachingFiles();
        keyStores.forEach(sandbox::read);
        List<String> all = new ArrayList<>(List.of(
                "-Xms" + Math.min(heapBytes, 256 << 20),
                "-Xmx" + heapBytes,
                heapBytes > SERIAL_HEAP_BYTES_MAX ? "-XX:+UseG1GC" : "-XX:+UseSerialGC"));
        all.addAll(ChildJvm.inFolder(scratch(name)));
        all.addAll(List.of(options));
        Path cache = installation.home().resolve("worker.aot");
        if (disk.exists(cache)) {
            all.add("-XX:AOTCache=" + cache);
        }
        return installation.command(sandbox, "class-path", "meridian.worker.WorkerMain", all);
    }

    /** Starts a worker for one call, after {@link #prepare}. */
    <Q, R> R call(String name, PipeRpc.Method<Q, R> method, Q request, Consumer<PipeRpc> handlers)
            throws InterruptedException {
        try {
            Sandbox sandbox = node.sandboxes().create("flow-" + name);
            Child child = sandbox.start(new ProcessBuilder(command(sandbox, name, "-XX:TieredStopAtLevel=1"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD));
            Process process = child.process();
            try {
                PipeRpc rpc = PipeRpc.to(process);
                handlers.accept(rpc);
                return rpc.call(method, request).get(CALL_SECONDS_MAX, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof InvalidConfigException invalid) {
                    throw invalid;
                }
                child.violation().ifPresent(found -> {
                    throw new Refusal(REFUSED, "The worker failed: " + found.message() + ".", e);
                });
                throw new Refusal(
                        REFUSED,
                        process.waitFor(Duration.ofMillis(100))
                                ? "The worker exited with code " + process.exitValue()
                                        + "; code 3 means that it exceeded flow.worker-memory."
                                : String.valueOf(
                                        Objects.requireNonNull(e.getCause()).getMessage()),
                        e);
            } finally {
                child.kill();
                process.destroyForcibly().onExit().join();
                clear(name);
            }
        } catch (IOException e) {
            throw new Refusal(REFUSED, "Failed to start a worker: " + e.getMessage(), e);
        } catch (TimeoutException e) {
            throw new Refusal(REFUSED, "The worker did not finish within " + CALL_SECONDS_MAX + " s.", e);
        }
    }

    /** Returns whether a pipeline has a temporary folder on this node. */
    boolean hasFiles(String name) {
        return node.environment().disk().exists(scratch(name));
    }
}
