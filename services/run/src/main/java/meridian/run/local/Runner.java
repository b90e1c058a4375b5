package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.component.NodeContext;
import meridian.run.Image;
import meridian.run.Origin;
import meridian.run.ReleaseInputs;
import meridian.run.Volumes;
import meridian.server.ChildCommand;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import meridian.store.log.FeatureLevel;
import org.jspecify.annotations.Nullable;

/**
 * The node's side of the script {@code meridian-runner}, which starts the processes of applications in namespaces. The Debian package
 * runs it as a user of its own, behind a socket. Elsewhere it is the node's child. See {@code docs/runner.md}.
 */
final class Runner implements AutoCloseable {
    /** The packaged unit sets this variable to the path of the runner's socket. */
    private static final String SOCKET_VARIABLE = "MERIDIAN_RUNNER";

    private static final Path PACKAGED_FOLDER = Path.of("/var/lib/meridian-runner");
    private static final String SCRIPT = "meridian-runner";
    private static final Duration PULL_TIMEOUT = Duration.ofMinutes(10);
    static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private final NodeContext node;
    private final ProcessConfig config;
    private final Disk disk;
    private final Optional<Path> socket = Machine.variable(SOCKET_VARIABLE).map(Path::of);

    /** Says why it cannot isolate a process; empty if it can. */
    private final CompletableFuture<String> problem;

    private final ReentrantLock builtImages = new ReentrantLock();
    private final Set<String> loaded = new HashSet<>();
    private @Nullable Sandbox owner;
    private @Nullable Path folder;

    Runner(NodeContext node, ProcessConfig config) {
        this.node = node;
        this.config = config;
        this.disk = node.environment().disk();
        if (!config.enabled()) {
            this.problem = CompletableFuture.completedFuture("");
        } else if (config.isolation() == ProcessConfig.Isolation.OFF) {
            this.problem = CompletableFuture.completedFuture("autoscale.process.isolation is off");
        } else if (!System.getProperty("os.name").equals("Linux")) {
            this.problem = CompletableFuture.completedFuture("only Linux has namespaces");
        } else {
            this.problem = node.services()
                    .await(ReleaseInputs.class)
                    .thenCompose(inputs -> Tasks.supply(() -> check(inputs.buildsFolder())))
                    .exceptionally(Tasks::messageOf);
        }
    }

    private String check(Path builds) throws InterruptedException {
        var _ = request(new RunnerRequest("run", "check", builds, "start"), "checked", START_TIMEOUT);
        return "";
    }

    /** Waits for the runner's first check, and returns why it cannot isolate a process. */
    Optional<String> problem() {
        return Optional.of(problem.join()).filter(text -> !text.isEmpty());
    }

    /** Returns why builds run in the sandbox instead, as far as that is known without waiting. */
    Optional<String> gap() {
        if (!problem.getNow("").isEmpty()) {
            return problem();
        }
        // The gateways of version 1.0.0 cannot reach the private network.
        if (config.enabled() && node.group().featureLevel() < FeatureLevel.NEW_PROCESS_KEYS) {
            return Optional.of("the upgrade is not finished");
        }
        return Optional.empty();
    }

    boolean runsImages() {
        return problem.getNow("").isEmpty()
                && Stream.of(Machine.variable("PATH").orElse("").split(":"))
                        .anyMatch(each -> disk.exists(Path.of(each).resolve(config.containerRuntime())));
    }

    /** Returns whether it has a user and cgroups of its own. */
    boolean isPackaged() {
        return socket.isPresent();
    }

    /** Returns the folder that has the processes' temporary files. */
    synchronized Path folder() {
        if (socket.isPresent()) {
            return PACKAGED_FOLDER;
        }
        if (folder == null) {
            owner = node.sandboxes().create(SCRIPT);
            Path created = owner.homeOf(config.user());
            try (InputStream script = Objects.requireNonNull(Runner.class.getResourceAsStream(SCRIPT))) {
                disk.replace(created.resolve(SCRIPT), script.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            disk.share(created.resolve(SCRIPT));
            folder = created;
        }
        return folder;
    }

    Path volumesFolder() {
        return socket.isPresent()
                ? PACKAGED_FOLDER.resolve("volumes")
                : node.folder().resolve(Volumes.FOLDER).toAbsolutePath();
    }

    /** Returns a folder on the disk of the volumes that the node can reach. */
    Path volumesDisk() {
        return socket.isPresent() ? PACKAGED_FOLDER : node.folder();
    }

    /** Returns whether a request about volumes could find any. It spares an idle node that request. */
    boolean mayHaveVolumes() {
        return socket.isPresent() ? config.enabled() : disk.exists(volumesFolder());
    }

    /** Returns why it cannot keep volumes. It waits for the first check. */
    Optional<String> volumeProblem() {
        if (!config.enabled()) {
            return Optional.of("it runs no programs");
        }
        if (config.user().isPresent() && socket.isEmpty()) {
            return Optional.of("autoscale.process.user cannot enter its data folder");
        }
        return problem();
    }

    /** Begins a request. */
    RunnerSession start(RunnerRequest request) {
        try {
            RunnerSession session = connect();
            session.send(request);
            return session;
        } catch (IOException e) {
            throw new Refusal(REFUSED, "failed to start the runner: " + e.getMessage(), e);
        }
    }

    private RunnerSession connect() throws IOException {
        if (socket.isPresent()) {
            SocketChannel channel;
            try {
                channel = SocketChannel.open(UnixDomainSocketAddress.of(socket.get()));
            } catch (IOException e) {
                throw new Refusal(REFUSED, "meridian-runner.socket is not active: " + e.getMessage(), e);
            }
            return new RunnerSession(
                    Channels.newInputStream(channel),
                    Channels.newOutputStream(channel),
                    channel::shutdownOutput,
                    channel);
        }
        // In a session of its own it gets no signal that is meant for the node.
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(ChildCommand.asUser(
                config.user(), List.of("bash", folder().resolve(SCRIPT).toString())));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true);
        builder.environment().put("STATE_DIRECTORY", folder().toString());
        builder.environment().put("VOLUMES_DIRECTORY", volumesFolder().toString());
        builder.environment().put("CONTAINER_RUNTIME", config.containerRuntime());
        if (config.user().isPresent()) {
            builder.environment().keySet().removeIf(name -> name.equals("HOME") || name.startsWith("XDG_"));
        }
        Process process = builder.start();
        return new RunnerSession(
                process.getInputStream(), process.getOutputStream(), process.getOutputStream(), process::destroy);
    }

    /** Sends a request that starts no lasting process, and returns the text of one report. */
    String request(RunnerRequest request, String report, Duration timeout) throws InterruptedException {
        RunnerSession session = start(request);
        String text = session.readUntil(report, timeout);
        session.discardOutput();
        var _ = session.waitFor(START_TIMEOUT);
        return text;
    }

    /** Resolves a tag to a reference that always names the same image. An image of {@code localhost/} is not pulled. */
    Image pin(String image) throws InterruptedException {
        JsonNode found = inspect(image, image.startsWith("localhost/") ? "never" : "always", 0);
        String repository = Origin.repositoryOf(image);
        List<String> digests = found.path("RepoDigests")
                .valueStream()
                .map(JsonNode::asText)
                .filter(name -> name.startsWith(repository + "@"))
                .toList();
        String reference;
        if (image.contains("@")) {
            // Podman finds an image by its digest alone, also if the node has it only from another application's
            // repository.
            Refusal.unless(
                    digests.contains(repository + image.substring(image.indexOf('@'))),
                    REFUSED,
                    repository + " has no image with this digest");
            reference = image;
        } else {
            reference = digests.stream()
                    .min(Comparator.naturalOrder())
                    .orElse(found.path("Id").asText());
        }
        return Image.of(reference, found.path("Config"), found.path("Healthcheck"));
    }

    /** Pulls the image unless the node has it, so that the download does not count as the instance's start. */
    void fetch(String image) throws InterruptedException {
        var _ = inspect(image, image.startsWith("localhost/") ? "never" : "missing", 0);
    }

    /** Returns the name under which Podman has an image. Nodes that share a machine each have their own for a built one. */
    String nameOf(String image) {
        return Origin.isBuilt(image) ? builtPrefix() + image.substring(image.lastIndexOf('/') + 1) : image;
    }

    private String builtPrefix() {
        return "localhost/meridian-built/"
                + Integer.toHexString(node.folder().toAbsolutePath().toString().hashCode()) + "/";
    }

    /**
     * Gives Podman the image of a build, unless it has that.
     *
     * @param bytesMax that it may take of the disk
     */
    void load(String image, Path build, long bytesMax) throws InterruptedException {
        builtImages.lockInterruptibly();
        try {
            loaded.add(image);
            var _ = inspect(
                    nameOf(image),
                    "dir:" + build.resolve("00"),
                    Math.min(bytesMax, node.diskAlarm().reserve().in(folder()).spare()));
        } finally {
            builtImages.unlock();
        }
    }

    /** Deletes the other built images. It does nothing while one is being loaded. */
    void retainBuilt(Supplier<Set<String>> used) throws InterruptedException {
        if (!builtImages.tryLock()) {
            return;
        }
        try {
            Set<String> kept = used.get();
            // After a start of the node, the first such request also finds the images from before that.
            if (!kept.containsAll(loaded)) {
                RunnerRequest request = new RunnerRequest(
                        "prune",
                        builtPrefix(),
                        String.join("\n", kept.stream().map(this::nameOf).toList()));
                var _ = request(request, "done", PULL_TIMEOUT);
                loaded.retainAll(kept);
            }
        } finally {
            builtImages.unlock();
        }
    }

    private JsonNode inspect(String image, String pull, long bytesMax) throws InterruptedException {
        Optional<String> reason = problem();
        Refusal.unless(reason.isEmpty(), REFUSED, "this node cannot run images: " + reason.orElse(""));
        String description = request(new RunnerRequest("image", image, pull, bytesMax), "image", PULL_TIMEOUT);
        return Json.decode(Bytes.utf8(description).array(), JsonNode.class).path(0);
    }

    @Override
    public synchronized void close() {
        if (owner != null) {
            owner.discard();
        }
    }
}
