package meridian.run.local;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.io.File;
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
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.base.DiskReserve;
import meridian.base.Ticker;
import meridian.cluster.Site;
import meridian.cluster.SystemState;
import meridian.component.ClientProtocol;
import meridian.component.Quarantine;
import meridian.component.Telemetry;
import meridian.run.Origin;
import meridian.run.PlainProcess;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.run.ReleaseInputs;
import meridian.run.ReleaseProcess;
import meridian.server.ChildCommand;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.sandbox.DiskLimit;
import meridian.server.sandbox.Sandbox;

/** One start of an instance or a run: its sandbox or container, its variables and its command line. */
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
    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final Agent agent;
    private final ProcessTemplate template;
    private final ProcessSpec spec;
    private final String container;
    private final String item;
    private final Path temporary;
    private final String host;
    private final Map<String, String> identity;
    private final Inputs inputs;
    private final Map<String, String> assigned;
    private final Redaction redaction;
    private volatile Quarantine.Start start = () -> {};

    /** Holds the values that must be fetched from the cluster before the process can start. */
    private record Inputs(Path directory, Map<String, String> clientVariables, Map<String, String> secrets) {}

    /**
     * Fetches what the process needs, and declares what it may access.
     *
     * @param port 0 for none
     */
    Launch(
            Agent agent,
            String target,
            String id,
            ProcessTemplate template,
            int port,
            Sandbox sandbox,
            Consumer<String> log)
            throws InterruptedException {
        this.agent = agent;
        this.template = template;
        this.spec = template.spec();
        this.container = "meridian-" + id + "-"
                + Long.toHexString(agent.node.environment().randomness().nextLong());
        this.item = itemOf(target, template, port == 0);
        sandbox.onEnd(this::started);
        this.temporary = template.image().isPresent() ? sharedFolder(sandbox) : sandbox.homeOf(agent.config.user());
        this.host = agent.address(port).host();
        this.identity = identityVariables(id, port);
        this.inputs = awaitInputs(log);
        // Who may read the logs of an application need not have its permissions.
        Stream<String> credentials = template instanceof PlainProcess
                ? Stream.empty()
                : ClientVariables.credentialsIn(inputs.clientVariables);
        this.redaction = new Redaction(Stream.concat(inputs.secrets.values().stream(), credentials));
        this.assigned = assignVariables(target, id);
        requireNoCredentialsInCommand();
        if (template.image().isPresent()) {
            sandbox.unconfined().inOwnSession().onEnd(() -> agent.containers().remove(container));
        } else {
            confine(sandbox, port);
        }
        if (template instanceof ReleaseProcess process) {
            applyQuota(sandbox, process.origin().application());
        }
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

    /** Any user of a container can read it, but no other user of the machine. */
    private Path sharedFolder(Sandbox sandbox) {
        Path folder = sandbox.homeOf(Optional.empty()).resolve("files");
        agent.node.environment().disk().createFolders(folder);
        agent.node.environment().disk().share(folder);
        return folder;
    }

    /** An outage of the cluster must not count as a crash of the release. */
    private Inputs awaitInputs(Consumer<String> log) throws InterruptedException {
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
        if (image != null) {
            agent.containers().fetch(image);
        }
        return new Inputs(directory, clientVariables(secrets), secrets);
    }

    private Map<String, String> clientVariables(Map<String, String> secrets) {
        String account = template.account();
        if (account == null) {
            return Map.of();
        }
        Map<String, String> known = new HashMap<>(identity);
        known.putAll(secrets);
        ClientProtocol.Instance instance =
                new ClientProtocol.Instance(host, Expansion.of(spec, known).variables(), agent.node.settings().peerTls().flatMap(tls -> tls.authorities()));
        return agent.clientVariables.of(account, instance, temporary);
    }

    /** An earlier version has accepted releases that this refuses. */
    private void requireNoCredentialsInCommand() {
        Set<String> credentials = new HashSet<>(inputs.secrets.keySet());
        credentials.addAll(agent.clientVariables.namesOfCredentialsIn(inputs.clientVariables));
        Expansion.requireNoCredentials(spec, credentials);
    }

    /** Returns the variables that say which process it is, and where it runs. */
    private Map<String, String> identityVariables(String id, int port) {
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
        Map<String, String> assigned = new HashMap<>(inputs.clientVariables);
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

    private void applyQuota(Sandbox sandbox, String application) {
        SharedLimits.Limits limits = agent.sharedLimits.limitsOf(application);
        DiskReserve reserve = agent.node.diskAlarm().reserve();
        if (template.image().isPresent()) {
            sandbox.disk(DiskLimit.ofContainer(
                    limits.temporaryFiles(), reserve, () -> agent.containers().writtenBytes(container)));
        } else {
            sandbox.memory(limits.memory())
                    .disk(DiskLimit.ofFolder(
                            limits.temporaryFiles(),
                            reserve.in(temporary),
                            spec.limits().sandbox().write().isEmpty()));
        }
    }

    /** An instance serves clients, so it connects to anything. */
    private void confine(Sandbox sandbox, int port) {
        sandbox.inOwnSession().connectAnywhere().bind(port, 1).programsInPath();
        String program = spec.command().getFirst();
        // Otherwise a user who may only deploy could open any folder, by naming a file in it.
        if (template instanceof PlainProcess || !program.contains("/")) {
            sandbox.program(program, inputs.directory);
        }
        if (inputs.directory.getParent() != null) {
            sandbox.read(inputs.directory);
        }
        ProcessSpec.Allowance more = spec.limits().sandbox();
        more.read().stream().map(Path::of).forEach(sandbox::read);
        more.write().stream().map(Path::of).forEach(sandbox::writeAnything);
        more.ports().forEach(each -> sandbox.bind(each, 1));
        sandbox.cpus(more.cpus()).tasks(more.tasks());
    }

    /**
     * Prepares the process. Until {@link #started}, a crash of the node counts against it.
     *
     * @param lease see {@link ChildCommand#stoppingItsGroup}
     */
    ProcessBuilder builder(Optional<Duration> lease) {
        start = agent.node.quarantine().begin(item, Quarantine.Scope.CLUSTER);
        Expansion expanded = Expansion.of(spec, assigned);
        Map<String, String> variables = expanded.variables();
        List<String> words = expanded.command();
        ProcessBuilder builder =
                new ProcessBuilder().directory(new File("/")).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        if (template.image().isPresent()) {
            Containers runtime = agent.containers();
            Containers.passVariables(builder, variables);
            return builder.command(new ArrayList<>(ChildCommand.stoppingItsGroup(
                    Optional.empty(),
                    lease,
                    runtime.removal(container),
                    runtime.command(container, template, temporary, words))));
        }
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
        return builder.command(
                new ArrayList<>(ChildCommand.stoppingItsGroup(agent.config.user(), lease, List.of(), command)));
    }

    void started() {
        start.close();
    }

    boolean hasValidCredentials() {
        return template.account() == null || agent.clientVariables.areValid(inputs.clientVariables);
    }

    String redact(String line) {
        return redaction.apply(line);
    }
}
