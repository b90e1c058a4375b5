package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.cluster.Site;
import meridian.cluster.SystemState;
import meridian.component.Quarantine;
import meridian.component.ServiceDirectory;
import meridian.component.Telemetry;
import meridian.run.Origin;
import meridian.run.PlainProcess;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.run.ReleaseInputs;
import meridian.run.ReleaseProcess;
import meridian.run.network.Peer;
import meridian.server.ChildCommand;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.sandbox.Child;
import meridian.server.sandbox.DiskLimit;
import meridian.server.sandbox.Sandbox;
import org.jspecify.annotations.Nullable;

/** One start of an instance or a run: its namespaces or its sandbox, its variables and its command line. */
final class Launch {
    /**
     * The wrapper may run as root, so variables such as LD_PRELOAD pass it under a prefix, which this script removes. As
     * arguments every user of the machine could read them.
     */
    private static final String ENTRY = """
            for _name in $1; do eval "export $_name=\\"\\$_INSTANCE_$_name\\""; unset "_INSTANCE_$_name"; done
            cd "$2" && shift 2 && exec "$@"
            """;

    /** The last lines explain a failure, and a busy node may need this long for a full pipe. */
    static final Duration LAST_LINES_TIMEOUT = Duration.ofSeconds(4);

    private static final Set<String> INHERITED = Set.of("PATH", "LANG", "LC_CTYPE", "TZ");

    /** Programs report a refusal by the sandbox in these words. The kernel tells the node nothing about it. */
    private static final Pattern REFUSAL = Pattern.compile("Permission denied|Read-only file system|EACCES|EROFS");

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final Agent agent;
    private final ProcessTemplate template;
    private final ProcessSpec spec;
    private final Sandbox sandbox;
    private final Consumer<String> log;
    private final String item;
    private final Path temporary;
    private final Optional<Isolation> isolation;
    private final String host;

    /** It is 0 for a run. */
    private final int port;

    private final Map<String, String> identity;
    private final Inputs inputs;
    private final Map<String, String> assigned;
    private final Redaction redaction;
    private final AtomicBoolean hasExplainedRefusal = new AtomicBoolean();
    private volatile Quarantine.Start start = () -> {};
    private volatile @Nullable Child child;

    /** Holds the values that must be fetched from the cluster before the process can start. */
    private record Inputs(Path directory, ClientVariables.Result clients, Map<String, String> secrets) {}

    /** Fetches what the process needs, and declares what it may access. */
    Launch(
            Agent agent,
            String target,
            String id,
            ProcessTemplate template,
            boolean runsOnce,
            Sandbox sandbox,
            Consumer<String> log)
            throws InterruptedException {
        this.agent = agent;
        this.template = template;
        this.spec = template.spec();
        this.sandbox = sandbox;
        this.log = log;
        this.item = itemOf(target, template, runsOnce);
        sandbox.onEnd(this::started);
        if (template instanceof ReleaseProcess process && isIsolated(runsOnce)) {
            Peer peer =
                    new Peer(id, agent.node.cluster().self().node(), runsOnce ? process.with(spec.forRun()) : process);
            this.isolation = Optional.of(new Isolation(agent, peer));
            this.temporary = Isolation.TEMPORARY;
            this.host = peer.host();
            this.port = peer.mainPort();
        } else {
            this.isolation = Optional.empty();
            this.temporary = sandbox.homeOf(agent.config.user());
            this.host = agent.node.locality().host();
            this.port = runsOnce ? 0 : portOfMachine();
        }
        this.identity = identityVariables(id);
        if (template instanceof ReleaseProcess process) {
            for (String service : spec.needs().after()) {
                awaitService(process.origin().application(), service);
            }
        }
        this.inputs = awaitInputs();
        // Who may read the logs of an application need not have its permissions.
        Stream<String> credentials = template instanceof PlainProcess
                ? Stream.empty()
                : ClientVariables.credentialsIn(inputs.clients.variables());
        this.redaction = new Redaction(Stream.concat(inputs.secrets.values().stream(), credentials));
        this.assigned = assignVariables(target, id);
        requireNoCredentialsInCommand();
        confine();
        if (template instanceof ReleaseProcess process) {
            applyQuota(process.origin().application());
        }
    }

    /** An image, a volume or a link always needs the runner. A build can do without, unless the node's configuration forbids that. */
    private boolean isIsolated(boolean runsOnce) {
        Optional<String> problem = agent.runner.problem();
        boolean hasVolumes = !runsOnce && !spec.storage().volumes().isEmpty();
        if (template.image().isPresent()
                || hasVolumes
                || !spec.needs().links().isEmpty()
                || agent.config.isolation() == ProcessConfig.Isolation.REQUIRED) {
            Refusal.unless(problem.isEmpty(), REFUSED, "its node cannot isolate it: " + problem.orElse(""));
            return true;
        }
        return agent.runner.gap().isEmpty();
    }

    private int portOfMachine() {
        int declared = spec.ports().main();
        if (declared == 0) {
            return agent.assignPort(sandbox);
        }
        Refusal.unless(
                agent.reservePort(declared, sandbox),
                REFUSED,
                "it has no network of its own on this node, and cannot have the machine's port " + declared
                        + ": remove the key port and listen on $PORT, or set update-order: stop-first");
        return declared;
    }

    /** Returns its name in the {@link Quarantine}. */
    private static String itemOf(String target, ProcessTemplate template, boolean runsOnce) {
        return switch (template) {
            case PlainProcess plain -> "targets/" + target + "@" + Integer.toHexString(plain.hashCode());
            case ReleaseProcess process ->
                (runsOnce ? "runs/" : "services/") + target + "@"
                        + process.origin().release();
        };
    }

    /** It has no timeout, since the other service's failure must not count as one of this process. */
    private void awaitService(String application, String service) throws InterruptedException {
        CountDownLatch ready = new CountDownLatch(1);
        Runnable unwatch = agent.node
                .services()
                .use(ServiceDirectory.class)
                .watch(application + "-" + service, found -> {
                    if (!found.isEmpty()) {
                        ready.countDown();
                    }
                });
        try {
            if (!ready.await(RETRY_PAUSE.toMillis(), TimeUnit.MILLISECONDS)) {
                log.accept("-- waiting until " + service + " is ready");
                ready.await();
            }
        } finally {
            unwatch.run();
        }
    }

    /** An outage of the cluster must not count as a crash of the release. */
    private Inputs awaitInputs() throws InterruptedException {
        String reported = "";
        Ticker ticker = agent.node.environment().ticker();
        long begun = ticker.nanos();
        while (true) {
            try {
                return fetchInputs();
            } catch (Refusal | SystemState.Unavailable | UncheckedIOException e) {
                boolean isFinal = e instanceof Refusal refusal && refusal.code() != Refusal.Code.UNAVAILABLE;
                if (isFinal
                        || ticker.since(begun).toMillis()
                                > spec.timeouts().start().toMillis()) {
                    throw e;
                }
                String reason = Tasks.messageOf(e);
                if (!reason.equals(reported)) {
                    reported = reason;
                    log.accept("-- waiting: " + reason);
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
        }
    }

    private Inputs fetchInputs() throws InterruptedException {
        return switch (template) {
            case PlainProcess plain -> new Inputs(Path.of(plain.directory()), clientVariables(Map.of()), Map.of());
            case ReleaseProcess process -> fetchInputs(process.origin());
        };
    }

    private Inputs fetchInputs(Origin origin) throws InterruptedException {
        ReleaseInputs release = agent.node
                .services()
                .find(ReleaseInputs.class)
                .orElseThrow(() -> new Refusal(UNAVAILABLE, "the node is starting"));
        Path directory = release.folder(origin);
        Map<String, String> secrets = release.secrets(origin);
        String image = origin.image();
        if (image != null && Origin.isBuilt(image)) {
            agent.runner.load(
                    image, directory, agent.quotas.of(origin.application()).buildBytes());
        } else if (image != null) {
            agent.runner.fetch(image);
        }
        if (isolation.isPresent()) {
            isolation.get().prepareVolumes();
        }
        return new Inputs(directory, clientVariables(secrets), secrets);
    }

    private ClientVariables.Result clientVariables(Map<String, String> secrets) {
        String account = template.account();
        if (account == null) {
            return ClientVariables.Result.NONE;
        }
        Map<String, String> known = new HashMap<>(identity);
        known.putAll(secrets);
        return agent.clientVariables.of(
                account,
                host,
                template,
                Expansion.of(spec, known).variables(),
                isolation.isPresent() ? Isolation.FILES : temporary);
    }

    /** An earlier version has accepted releases that this refuses. */
    private void requireNoCredentialsInCommand() {
        Set<String> credentials = new HashSet<>(inputs.secrets.keySet());
        credentials.addAll(agent.clientVariables.namesOfCredentialsIn(inputs.clients.variables()));
        Expansion.requireNoCredentials(spec, credentials);
    }

    /** Returns the variables that say which process it is, and where it runs. */
    private Map<String, String> identityVariables(String id) {
        Site site = agent.node.cluster().self();
        Map<String, String> variables = new HashMap<>();
        if (port > 0) {
            variables.put("PORT", Integer.toString(port));
        }
        if (template.account() != null) {
            // This completes the settings for Spring Boot, which come with an account. With 0 it chooses a free port.
            variables.put("SERVER_PORT", Integer.toString(port));
        }
        variables.put("HOST", host);
        if (template.image().isEmpty()) {
            variables.put("TMPDIR", temporary.toString());
            variables.put("HOME", temporary.toString());
        }
        variables.put("INSTANCE", id);
        variables.put("NODE", site.node().name());
        variables.put("REGION", site.region());
        if (template instanceof ReleaseProcess process) {
            variables.put("RELEASE", Integer.toString(process.origin().release()));
        }
        return variables;
    }

    /** Returns all variables that the node sets, and the secrets. */
    private Map<String, String> assignVariables(String target, String id) {
        Map<String, String> assigned = new HashMap<>(inputs.clients.variables());
        assigned.putAll(identity);
        if (template.image().isEmpty()) {
            // A JVM ignores TMPDIR and HOME, and would fail to write to the folders that it uses instead.
            ClientVariables.addSystemProperty(assigned, "java.io.tmpdir", temporary.toString());
            ClientVariables.addSystemProperty(assigned, "user.home", temporary.toString());
        }
        agent.node
                .services()
                .find(Telemetry.class)
                .flatMap(
                        telemetry -> InstanceLogs.sourceOf(target, id, template).map(telemetry::variables))
                .ifPresent(assigned::putAll);
        assigned.putAll(inputs.secrets);
        return assigned;
    }

    private void applyQuota(String application) {
        SharedLimits.Limits limits = agent.sharedLimits.limitsOf(application);
        sandbox.memory(limits.memory());
        if (isolation.isPresent()) {
            isolation.get().limitFiles(sandbox, limits.temporaryFiles());
        } else {
            sandbox.disk(DiskLimit.ofFolder(
                    limits.temporaryFiles(),
                    agent.node.diskAlarm().reserve().in(temporary),
                    spec.limits().sandbox().write().isEmpty()));
        }
    }

    /** An instance serves clients, so it connects to anything. */
    private void confine() {
        ProcessSpec.Allowance more = spec.limits().sandbox();
        sandbox.cpus(more.cpus()).tasks(more.tasks());
        if (template.image().isPresent()) {
            return;
        }
        sandbox.inOwnSession().connectAnywhere().bind(port, 1).programsInPath();
        String program = spec.command().getFirst();
        // Otherwise a user who may only deploy could open any folder, by naming a file in it.
        if (template instanceof PlainProcess || !program.contains("/")) {
            sandbox.program(program, inputs.directory);
        }
        if (inputs.directory.getParent() != null) {
            sandbox.read(inputs.directory);
        }
        more.read().stream().map(Path::of).forEach(sandbox::read);
        more.write().stream().map(Path::of).forEach(sandbox::writeAnything);
        more.ports().forEach(each -> sandbox.bind(each, 1));
        spec.ports().exposed().forEach(each -> sandbox.bind(each, 1));
    }

    /**
     * Starts the process. Until {@link #started}, a crash of the node counts against it.
     *
     * @param lease see {@link ChildCommand#stoppingItsGroup}
     * @param confirm runs last before the start, since the lease begins with that
     */
    Child start(Optional<Duration> lease, Runnable confirm) throws IOException, InterruptedException {
        start = agent.node.quarantine().begin(item, Quarantine.Scope.CLUSTER);
        Expansion expanded = Expansion.of(spec, assigned);
        Child started;
        if (isolation.isPresent()) {
            Isolation.Start request = new Isolation.Start(
                    withInherited(expanded), inputs.directory, inputs.clients, inputs.secrets, lease);
            started = isolation.get().start(sandbox, request, confirm);
        } else {
            ProcessBuilder builder = builder(expanded, lease);
            confirm.run();
            started = sandbox.start(builder);
        }
        child = started;
        return started;
    }

    private Expansion withInherited(Expansion expanded) {
        Map<String, String> variables = new HashMap<>(expanded.variables());
        if (template.image().isEmpty()) {
            INHERITED.forEach(name -> Machine.variable(name).ifPresent(value -> variables.putIfAbsent(name, value)));
        }
        return new Expansion(variables, expanded.command());
    }

    private ProcessBuilder builder(Expansion expanded, Optional<Duration> lease) {
        Disk disk = agent.node.environment().disk();
        inputs.clients.files().forEach((name, content) -> {
            disk.replace(temporary.resolve(name), content.array());
            // The instance may run as another user.
            disk.share(temporary.resolve(name));
        });
        Map<String, String> variables = expanded.variables();
        List<String> words = expanded.command();
        ProcessBuilder builder =
                new ProcessBuilder().directory(new File("/")).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        List<String> command = Stream.concat(
                        Stream.of(
                                "sh",
                                "-c",
                                ENTRY,
                                "sh",
                                String.join(" ", variables.keySet()),
                                inputs.directory.toString()),
                        words.stream())
                .toList();
        builder.environment().keySet().retainAll(INHERITED);
        variables.forEach((name, value) -> builder.environment().put("_INSTANCE_" + name, value));
        return builder.command(new ArrayList<>(ChildCommand.stoppingItsGroup(agent.config.user(), lease, command)));
    }

    void started() {
        start.close();
    }

    long memoryBytes() {
        Child started = child;
        return started == null ? 0 : started.memoryBytes();
    }

    Optional<Isolation> isolation() {
        return isolation;
    }

    /** Returns where the gateway and its peers reach it. */
    Address address() {
        return new Address(host, port);
    }

    /** Returns why it cannot be reached, if that is known without a connection. */
    Optional<String> listenProblem() {
        Child started = child;
        return isolation.isPresent() && started != null ? isolation.get().listenProblem(started) : Optional.empty();
    }

    /** Runs its health command, if it has one, and returns how that has failed. */
    Optional<String> commandProblem() throws InterruptedException {
        if (!spec.health().hasCommand()) {
            return Optional.empty();
        }
        return isolation.isPresent()
                ? isolation.get().commandProblem()
                : Optional.of("its node does not isolate it, and so cannot run its health command");
    }

    /** Returns whether a backup has stopped it for a moment. */
    boolean isPaused() {
        return isolation.isPresent() && isolation.get().isPaused();
    }

    /** After the first line of output that may be about a refusal by the sandbox, it logs what that allows. */
    void explain(String line) {
        if (template.image().isEmpty() && REFUSAL.matcher(line).find() && !hasExplainedRefusal.getAndSet(true)) {
            log.accept(
                    "-- the sandbox may have refused this: a process can read its own files and the system's, and write only to $TMPDIR and its volumes"
                            + (isolation.isPresent() ? "" : ", and listen only on $PORT")
                            + ". Root can allow more with the key sandbox.");
        }
    }

    boolean hasValidCredentials() {
        return template.account() == null || agent.clientVariables.areValid(inputs.clients.variables());
    }

    String redact(String line) {
        return redaction.apply(line);
    }
}
