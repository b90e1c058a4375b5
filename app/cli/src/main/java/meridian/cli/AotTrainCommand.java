package meridian.cli;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.base.Disk;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.Installation;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.LocalNode;
import meridian.cli.local.NodeFile;
import meridian.cli.local.Starter;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.node.NodeProcess;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The AOT training run: a small cluster and its clients in one process, and commands in another. The JVM records the loaded
 * classes and the method profiles. Commands have their own cache, because each start loads all that a cache contains.
 */
@Command(name = "aot-train", hidden = true, description = "Runs a sample workload for the JVM's AOT caches.")
final class AotTrainCommand implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int PORT_TRIES_MAX = 20;
    private static final int PORTS_END = 65_000;
    private static final Duration READY_MAX = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int ROUNDS = 100;
    private static final int REQUESTS_PER_ROUND = 64;
    private static final int LOCKS = 500;
    private static final int USERS = 10;

    /** Each is a request to the cluster: what else they need would slow these down. */
    private static final List<String> COMMANDS = List.of("kv put hello world", "kv get hello", "member list");

    private static final String[][] JSON = {
        {"lease/grant", "{\"TTL\":60}"},
        {"kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}"},
        {"kv/range", "{\"key\":\"Zm9v\"}"},
        {
            "kv/txn",
            "{\"compare\":[{\"target\":\"VERSION\",\"result\":\"GREATER\",\"key\":\"Zm9v\",\"version\":0}],"
                    + "\"success\":[{\"request_put\":{\"key\":\"Zm9v\",\"value\":\"YmFy\"}}]}"
        },
    };

    @Option(names = "--commands", description = "Only run commands, for the cluster in this folder.")
    private @Nullable Path cluster;

    private final Installation installation;
    private final Screen screen;
    private final Disk disk;

    AotTrainCommand(Installation installation, Screen screen, Disk disk) {
        this.installation = installation;
        this.screen = screen;
        this.disk = disk;
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (cluster != null) {
            COMMANDS.forEach(line -> execute(line + " --data=" + cluster));
            return ExitCode.OK;
        }
        trainCluster();
        return ExitCode.OK;
    }

    private void trainCluster() throws IOException, InterruptedException, ExecutionException {
        Path folder = installation.build().resolve("training");
        disk.delete(folder); // An earlier run may have been killed.
        LocalCluster cluster = cluster(folder);
        try {
            run(cluster.nodes(), () -> {
                sendRequests(cluster.nodes());
                sendJson(cluster.nodes().getFirst());
                recordCommands(folder);
            });
            // Most starts begin with a log and a store that are there. The status comes last, because a process loses
            // its
            // locks on files that it looks at (fcntl).
            run(cluster.nodes(), () -> execute("status --data=" + folder));
        } finally {
            disk.delete(folder);
        }
    }

    /** What is done while a cluster runs. */
    @FunctionalInterface
    private interface Workload {
        void run() throws IOException, InterruptedException, ExecutionException;
    }

    private static void run(List<LocalNode> nodes, Workload workload)
            throws IOException, InterruptedException, ExecutionException {
        LinkedBlockingQueue<NodeProcess> running = new LinkedBlockingQueue<>();
        List<Thread> threads = nodes.stream()
                .map(node -> Thread.ofPlatform().start(() -> runNode(node, running)))
                .toList();
        try {
            awaitHealthy(nodes, threads.getFirst());
            workload.run();
        } finally {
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

    private LocalCluster cluster(Path folder) throws IOException {
        for (int i = 0; i < PORT_TRIES_MAX; i++) {
            int base = freePort();
            List<NodeFile.Place> places = new ArrayList<>();
            for (int node = 0; node < NODES && base < PORTS_END; node++) {
                places.add(new NodeFile.Place("n" + (node + 1), "local", base + node * ClusterPlan.PORT_STEP));
            }
            LocalCluster cluster = LocalCluster.create(folder, "", places, installation.components(), disk);
            if (!cluster.isEmpty() && Starter.portsInUse(cluster.nodes()).isEmpty()) {
                return cluster;
            }
        }
        throw new Failure("Found no free ports for the training run.");
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static void awaitHealthy(List<LocalNode> nodes, Thread first) throws InterruptedException {
        for (long waited = 0; !nodes.stream().allMatch(node -> node.isHealthy(READY_MAX)); waited++) {
            if (waited > READY_MAX.dividedBy(PAUSE)) {
                throw new Failure("The training run's nodes did not become ready.");
            }
            first.join(PAUSE);
        }
    }

    private void execute(String line) {
        String[] arguments = line.split(" ");
        CommandLine command = Cli.commandLine(installation, screen, System.in, disk, arguments);
        if (command.execute(arguments) != ExitCode.OK) {
            throw new Failure("The training run's '" + line + "' failed.");
        }
    }

    private void recordCommands(Path folder) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(installation.recordedCommand(List.of("aot-train", "--commands=" + folder)))
                .inheritIO()
                .start();
        if (process.waitFor() != ExitCode.OK) {
            throw new Failure("The training run's commands failed.");
        }
    }

    private static void sendRequests(List<LocalNode> nodes) throws InterruptedException, ExecutionException {
        for (LocalNode node : nodes) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            node.client().host(), node.client().port())
                    .usePlaintext()
                    .build();
            try {
                KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(channel);
                for (int round = 0; round < ROUNDS; round++) {
                    sendRound(stub, round);
                }
                takeLocks(channel);
                addUsers(channel, node.id());
            } finally {
                channel.shutdownNow().awaitTermination(READY_MAX.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    /** As services do that bring no client of their own. */
    private static void sendJson(LocalNode node) throws IOException {
        try (Socket socket = new Socket(node.client().host(), node.client().port())) {
            Writer out = new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.US_ASCII);
            for (int round = 0; round < ROUNDS; round++) {
                for (String[] request : JSON) {
                    out.write("POST /v3/" + request[0] + " HTTP/1.1\r\nHost: training\r\nContent-Length: "
                            + request[1].length() + "\r\n\r\n" + request[1]);
                }
            }
            out.write("GET /health HTTP/1.1\r\nHost: training\r\nConnection: close\r\n\r\n");
            out.flush();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Passwords are hashed at a cost that only compiled code makes bearable. */
    private static void addUsers(ManagedChannel channel, String prefix) {
        AuthGrpc.AuthBlockingStub users = AuthGrpc.newBlockingStub(channel);
        for (int i = 0; i < USERS; i++) {
            users.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(prefix + "-" + i)
                    .setPassword("training")
                    .build());
        }
    }

    private static void takeLocks(ManagedChannel channel) {
        LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(channel);
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                .getID();
        for (int i = 0; i < LOCKS; i++) {
            var name = Text.bytes("training/lock/" + i % REQUESTS_PER_ROUND);
            var key = locks.lock(LockRequest.newBuilder()
                            .setName(name)
                            .setLease(lease)
                            .build())
                    .getKey();
            locks.unlock(UnlockRequest.newBuilder().setKey(key).build());
        }
    }

    private static void sendRound(KVGrpc.KVFutureStub stub, int round) throws InterruptedException, ExecutionException {
        List<Future<?>> answers = new ArrayList<>();
        for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
            var key = Text.bytes("training/" + round + "/" + i);
            answers.add(
                    stub.put(PutRequest.newBuilder().setKey(key).setValue(key).build()));
            answers.add(stub.range(RangeRequest.newBuilder()
                    .setKey(key)
                    .setSerializable(i % 2 == 0)
                    .build()));
        }
        for (Future<?> answer : answers) {
            answer.get();
        }
    }
}
