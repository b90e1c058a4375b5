package meridian.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.Installation;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.LocalNode;
import meridian.cli.local.NodeFile;
import meridian.cli.local.NodeLauncher;
import meridian.cli.local.OwnerSecret;
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.component.Component;
import meridian.node.NodeProcess;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The AOT training run, in which the JVM records loaded classes and method profiles. It has three processes: this one runs a
 * small cluster and creates the cache for nodes; one runs commands and creates theirs, because each start loads all that a
 * cache contains; one sends the {@link TrainingLoad}, so that client code does not show in the nodes' profiles.
 */
@Command(hidden = true, description = "Runs a sample workload for the JVM's AOT caches.")
final class AotTrainCommand extends BaseCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int PORT_TRIES_MAX = 20;

    /** Below the ephemeral ports, which an outgoing connection may take while the nodes restart. */
    private static final int FIRST_PORT = 4_000;

    private static final int PORTS = 4_000;
    private static final Duration READY_MAX = Duration.ofSeconds(60);

    /** The longest step takes about 40 s on two idle cores. A run that hangs would keep later runs from starting. */
    private static final Duration STEP_MAX = Duration.ofMinutes(4);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Only commands that send a request to the cluster: the classes of other commands would slow these down. */
    private static final List<String> COMMANDS =
            List.of("kv put hello world", "kv get hello", "member list", "space list");

    @Option(names = "--commands", description = "Only run commands, for the cluster in this folder.")
    private @Nullable Path cluster;

    @Option(names = "--load", split = ",", description = "Only send requests, to the nodes at these addresses.")
    private List<String> endpoints = List.of();

    private final Installation installation = Installation.of(context);

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (cluster != null) {
            for (String line : COMMANDS) {
                if (execute(line + " --data=" + cluster) != ExitCode.OK) {
                    throw new Failure("The training run's '" + line + "' failed.");
                }
            }
        } else if (!endpoints.isEmpty()) {
            List<Address> nodes = endpoints.stream().map(Address::parse).toList();
            TrainingLoad.send(
                    nodes,
                    OwnerSecret.find(nodes.getFirst(), () -> LocalCluster.dataFolders(folder(), disk))
                            .orElseThrow());
        } else {
            StepTimeout steps = new StepTimeout(STEP_MAX, AotTrainCommand::abort);
            trainCluster(steps);
            for (Component<?> component : installation.components()) {
                steps.begin(component.name());
                component.trainAot(installation.build());
            }
            steps.begin("dev");
            trainDev();
            steps.begin("exit");
        }
        return ExitCode.OK;
    }

    /** It halts without the shutdown hooks, which would wait for the nodes. */
    private static void abort(String step) {
        System.err.println("The training run timed out in the step '" + step + "'. These are its threads:");
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            System.err.println(thread.getName());
            Stream.of(stack).forEach(frame -> System.err.println("    at " + frame));
        });
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(ExitCode.FAILED);
    }

    private Path folder() {
        return installation.build().resolve("training");
    }

    private void trainCluster(StepTimeout steps) throws IOException, InterruptedException {
        Path folder = folder();
        disk.delete(folder); // An earlier run may have been killed.
        LocalCluster cluster = cluster(folder);
        try {
            run(cluster.nodes(), steps, () -> {
                String clients = cluster.nodes().stream()
                        .map(node -> node.client().toString())
                        .collect(Collectors.joining(","));
                spawn(installation.command(List.of("aot-train", "--load=" + clients)));
                spawn(installation.recordedCommand(List.of("aot-train", "--commands=" + folder)));
            });
            // Most starts find an existing log and store.
            // The status comes last, because a process loses its fcntl locks on files that it opens again.
            // Its exit code is ignored: an election or a component's taken port does not affect the cache.
            run(cluster.nodes(), steps, () -> execute("status --data=" + folder));
        } finally {
            disk.delete(folder);
        }
    }

    /** It must come last, because {@code dev} changes the temporary folder of the process. */
    private void trainDev() {
        try {
            if (execute("dev --only etcd,redis,s3 --port 0 --bucket training --data=" + folder() + " -- true")
                    != ExitCode.OK) {
                throw new Failure("The training run's 'dev' failed.");
            }
        } finally {
            disk.delete(folder());
        }
    }

    /** Workload to run while the cluster is up. */
    @FunctionalInterface
    private interface Workload {
        void run() throws IOException, InterruptedException;
    }

    private static void run(List<LocalNode> nodes, StepTimeout steps, Workload workload)
            throws IOException, InterruptedException {
        steps.begin("start the nodes");
        LinkedBlockingQueue<NodeProcess> running = new LinkedBlockingQueue<>();
        List<Thread> threads = nodes.stream()
                .map(node -> Thread.ofPlatform().start(() -> runNode(node, running)))
                .toList();
        try {
            awaitHealthy(nodes, threads.getFirst());
            steps.begin("send requests");
            workload.run();
        } finally {
            steps.begin("stop the nodes");
            running.forEach(NodeProcess::stop);
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    private static void runNode(LocalNode node, LinkedBlockingQueue<NodeProcess> running) {
        NodeProcess process = new NodeProcess(node.config(), System.err, false);
        running.add(process);
        process.run();
    }

    private LocalCluster cluster(Path folder) {
        for (int i = 0; i < PORT_TRIES_MAX; i++) {
            int base = FIRST_PORT + Machine.randomness().nextInt(PORTS);
            List<NodeFile.Place> places = new ArrayList<>();
            for (int node = 0; node < NODES; node++) {
                places.add(new NodeFile.Place("n" + (node + 1), "local", base + node * ClusterPlan.PORT_STEP));
            }
            LocalCluster cluster = LocalCluster.create(folder, "", places, installation.components(), disk);
            if (NodeLauncher.portsInUse(cluster.nodes()).isEmpty()) {
                return cluster;
            }
        }
        throw new Failure("Found no free ports for the training run.");
    }

    private static void awaitHealthy(List<LocalNode> nodes, Thread first) throws InterruptedException {
        for (long waited = 0; !nodes.stream().allMatch(node -> node.isHealthy(READY_MAX)); waited++) {
            if (waited > READY_MAX.dividedBy(PAUSE)) {
                throw new Failure("The training run's nodes did not become ready.");
            }
            first.join(PAUSE);
        }
    }

    private int execute(String line) {
        String[] arguments = line.split(" ");
        return Cli.commandLine(installation, screen, System.in, disk, arguments).execute(arguments);
    }

    private static void spawn(List<String> command) throws IOException, InterruptedException {
        int exitCode = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (exitCode != ExitCode.OK) {
            throw new Failure("The training run's " + command.getLast() + " failed with exit code " + exitCode + ".");
        }
    }
}
