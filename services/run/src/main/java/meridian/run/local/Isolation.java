package meridian.run.local;

import static meridian.server.Refusal.Code.INVALID;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.base.Bytes;
import meridian.base.DiskReserve;
import meridian.run.ProcessSpec;
import meridian.run.VolumeName;
import meridian.run.network.InstanceNetwork;
import meridian.run.network.Peer;
import meridian.server.PortOwner;
import meridian.server.Refusal;
import meridian.server.sandbox.Child;
import meridian.server.sandbox.Confinement;
import meridian.server.sandbox.DiskLimit;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.SharedLimit;
import org.jspecify.annotations.Nullable;

/** One start of a process in namespaces of its own: its request to the {@link Runner}, and its place in the private network. */
final class Isolation {
    /** The process finds the files that the node has written for it in this folder. */
    static final Path FILES = Path.of("/run/meridian");

    static final Path TEMPORARY = Path.of("/tmp");

    private static final Duration USAGE_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(30);
    private static final long CPU_PERIOD_MICROS = 100_000;

    private final Agent agent;
    private final Peer peer;
    private final ProcessSpec spec;
    private final Optional<String> image;
    private final Map<VolumeName, ProcessSpec.Storage.Mount> volumes;
    private volatile @Nullable RunnerSession session;
    private volatile Optional<LocalStream.Entrance> stream = Optional.empty();

    /**
     * @param directory its build, which is its working directory unless it has an image
     * @param secrets by their names
     * @param lease see {@link meridian.server.ChildCommand#stoppingItsGroup}
     */
    record Start(
            Expansion program,
            Path directory,
            ClientVariables.Result clients,
            Map<String, String> secrets,
            Optional<Duration> lease) {}

    Isolation(Agent agent, Peer peer) {
        this.agent = agent;
        this.peer = peer;
        this.spec = peer.process().spec();
        this.image = peer.process().image();
        this.volumes = peer.process().volumes();
    }

    /** Creates the volumes that the process is the first to use. */
    void prepareVolumes() throws InterruptedException {
        agent.volumes.prepare(volumes.keySet());
        volumes.forEach((name, mount) -> agent.volumes.requireRoom(name, mount.bytesMax()));
    }

    boolean isPaused() {
        return agent.volumes.holders.isPaused(volumes.keySet());
    }

    void limitFiles(Sandbox sandbox, SharedLimit temporary) {
        DiskReserve reserve = agent.node.diskAlarm().reserve();
        DiskReserve ofTemporary = reserve.in(agent.runner.folder());
        if (image.isPresent()) {
            sandbox.disk(DiskLimit.ofContainer(temporary, ofTemporary, () -> temporaryBytes(temporary)));
        } else {
            boolean writesNowhereElse = spec.limits().sandbox().write().isEmpty() && volumes.isEmpty();
            sandbox.disk(DiskLimit.ofDelegatedFolder(
                    temporary, ofTemporary, () -> temporaryBytes(temporary), writesNowhereElse));
        }
        volumes.forEach((name, mount) -> sandbox.disk(DiskLimit.ofVolume(
                new SharedLimit("the size of the volume " + name.name(), mount.bytesMax()),
                reserve.in(agent.runner.volumesDisk()),
                () -> agent.volumes.measure(name))));
    }

    /** A process that keeps its files from being measured counts as being above the limit. */
    private long temporaryBytes(SharedLimit limit) {
        RunnerSession running = session;
        if (running == null) {
            return 0;
        }
        Optional<String> bytes = running.ask("usage", "", USAGE_TIMEOUT).join();
        if (bytes.isEmpty()) {
            return running.isAlive() ? limit.max() + 1 : 0;
        }
        return bytes.get().matches("\\d{1,18}")
                ? Math.min(Long.parseLong(bytes.get()), limit.max() + 1)
                : limit.max() + 1;
    }

    Child start(Sandbox sandbox, Start start, Runnable confirm) throws IOException, InterruptedException {
        InstanceNetwork.Attachment attachment = agent.network.attach(
                peer,
                () -> agent.assignPort(sandbox),
                start.clients.caller(),
                PortOwner.userOfFile(agent.runner.folder()));
        sandbox.onEnd(attachment::close);
        return sandbox.delegate(
                confinement -> {
                    InstanceNetwork.Settings settings = attachment.settings();
                    RunnerRequest request = new RunnerRequest("run");
                    start.lease.ifPresent(time -> request.add("lease-seconds", time.toSeconds()));
                    stream.ifPresent(entrance -> request.add("stream", entrance.port(), entrance.key()));
                    addNetwork(request, attachment, settings);
                    addLimits(request, confinement);
                    addProgram(request, confinement, start);
                    confirm.run();
                    RunnerSession started = volumes.isEmpty()
                            ? agent.runner.start(request.add("start"))
                            : agent.volumes.holders.start(request, volumes);
                    var _ = started.readUntil("started", Runner.START_TIMEOUT);
                    attachment.follow(
                            settings,
                            next -> started.send(new RunnerRequest("rules", next.rules(), "hosts", next.hosts())));
                    session = started;
                    return started;
                },
                image.isEmpty()
                        && !agent.runner.isPackaged()
                        && agent.config.user().isEmpty());
    }

    private void addNetwork(
            RunnerRequest request, InstanceNetwork.Attachment attachment, InstanceNetwork.Settings settings) {
        request.add("address", peer.host())
                .add("name", InstanceNetwork.hostNameOf(peer))
                .add("rules", settings.rules())
                .add("hosts", settings.hosts());
        attachment
                .forwards()
                .forEach((port, outer) ->
                        request.add(port.protocol().name().toLowerCase(Locale.ROOT), outer, port.number()));
    }

    private void addLimits(RunnerRequest request, Confinement confinement) {
        // Just below the limit of a cgroup, a process reads its own code again and again. So the node should end it
        // first.
        boolean isLimitedByPodman = image.isPresent() && !agent.runner.isPackaged();
        request.add("memory", isLimitedByPodman ? spec.limits().memoryBytes() : confinement.memoryBytes())
                .add("tasks", confinement.tasks())
                .add("cpu-micros", Math.round(confinement.cpus() * CPU_PERIOD_MICROS));
        confinement.cgroups().forEach(file -> request.add("cgroup", file));
        confinement.fileBytesMax().ifPresent(bytes -> request.add("file-kibibytes", bytes >> 10));
    }

    private void addProgram(RunnerRequest request, Confinement confinement, Start start) {
        start.clients.files().forEach((name, content) -> request.add("file", name, content));
        start.program.variables().forEach((name, value) -> {
            Refusal.unless(
                    image.isEmpty() || (!value.contains("\n") && !value.contains("\r")),
                    INVALID,
                    "the value of " + name
                            + " has several lines, which a container runtime cannot pass: encode it, for example in Base64");
            request.add("variable", name + "=" + value);
        });
        List<String> entrypoint = spec.overrides().entrypoint();
        if (!entrypoint.isEmpty()) {
            request.add("option", "--entrypoint=" + entrypoint.getFirst());
            entrypoint.stream().skip(1).forEach(word -> request.add("word", word));
        }
        if (!spec.overrides().user().isEmpty()) {
            request.add("option", "--user=" + spec.overrides().user());
        }
        start.program.command().forEach(word -> request.add("word", word));
        if (spec.health().hasCommand()) {
            spec.health().command().forEach(word -> request.add("health-word", word));
        }
        if (image.isPresent()) {
            request.add("image", agent.runner.nameOf(image.get()));
            addFilesOfContainer(request, start);
            agent.config.containerOptions().forEach(option -> request.add("option", option));
            spec.limits().sandbox().read().forEach(path -> request.add("read", path, path));
            spec.limits().sandbox().write().forEach(path -> request.add("write", path, path));
            return;
        }
        request.add("directory", start.directory).add("seccomp", confinement.seccomp());
        for (Confinement.Mount mount : confinement.mounts()) {
            request.add(mount.type().name().toLowerCase(Locale.ROOT), mount.path(), mount.source());
        }
    }

    private void addFilesOfContainer(RunnerRequest request, Start start) {
        spec.needs()
                .files()
                .forEach((path, source) ->
                        request.add("bind", start.directory.resolve(ProcessSpec.Needs.entryOf(source)), path));
        spec.needs()
                .secretFiles()
                .forEach((path, name) ->
                        request.add("secret", path, Bytes.utf8(Objects.requireNonNull(start.secrets.get(name)))));
    }

    /** Lets a stream have the input and the output of the process, which has not started yet. */
    void attachTo(LocalStream.Entrance entrance) {
        stream = Optional.of(entrance);
    }

    /** Asks the runner to join a stream to a further command, or without one to a port of the process. */
    void openStream(LocalStream.Entrance entrance, List<String> command, int port) {
        RunnerRequest request = new RunnerRequest("stream", entrance.port() + " " + entrance.key());
        command.forEach(word -> request.add("word", word));
        Objects.requireNonNull(session)
                .send(command.isEmpty() ? request.add("connect", port) : request.add("exec", ""));
    }

    /** Runs the health command, and returns how it has failed. */
    Optional<String> commandProblem() throws InterruptedException {
        Optional<String> report;
        try {
            // Unlike join, this lets the instance be stopped meanwhile.
            report = Objects.requireNonNull(session)
                    .ask("health", "", HEALTH_TIMEOUT)
                    .get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        if (report.isEmpty()) {
            return Optional.of("its health command has not ended within " + HEALTH_TIMEOUT.toSeconds() + " s");
        }
        return report.get().equals("0")
                ? Optional.empty()
                : Optional.of("its health command has exited with code " + report.get());
    }

    /** Returns why no connection to the main port can succeed. A connection itself does not show that, since slirp4netns accepts each. */
    Optional<String> listenProblem(Child child) {
        List<InetSocketAddress> listeners = child.listeners();
        int port = peer.mainPort();
        for (InetSocketAddress each : listeners) {
            if (each.getPort() == port && !each.getAddress().isLoopbackAddress()) {
                return Optional.empty();
            }
        }
        if (listeners.stream().anyMatch(each -> each.getPort() == port)) {
            return Optional.of("it listens only on the loopback address: let it listen on 0.0.0.0");
        }
        List<String> others = listeners.stream()
                .map(InetSocketAddress::getPort)
                .distinct()
                .sorted()
                .map(String::valueOf)
                .toList();
        return Optional.of("it does not listen on port " + port
                + (others.isEmpty() ? "" : ", but on " + String.join(", ", others) + ": set the key port"));
    }
}
