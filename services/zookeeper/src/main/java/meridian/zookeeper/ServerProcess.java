package meridian.zookeeper;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNKNOWN_OUTCOME;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.component.AccessFeed;
import meridian.component.NodeContext;
import meridian.net.LinkStatus;
import meridian.server.ChildJvm;
import meridian.server.HandshakeSigner;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.TlsPaths;
import meridian.server.sandbox.Sandbox;
import meridian.zookeeper.process.ServerMain;

/** Starts ZooKeeper's process, and is the node's only way to it. */
final class ServerProcess implements Supervisor.Program, AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);

    /** Those for clients, the quorum and elections. */
    private static final int PORTS = 3;

    private final NodeContext node;
    private final long heapBytes;
    private final Path folder;
    private final ServerApi.Launch launch;
    private final Supervisor supervisor;

    private volatile Optional<Prepared> prepared = Optional.empty();

    private volatile Optional<Child> child = Optional.empty();

    /** @param launch with the paths of the server's own copies of its certificates */
    private record Prepared(ServerApi.Launch launch, HandshakeSigner signer) {}

    private record Child(PipeRpc rpc, AccessFeed access) implements Supervisor.Instance {
        @Override
        public boolean poll() {
            return access.poll();
        }
    }

    /** @param folder contains all that the server writes */
    ServerProcess(NodeContext node, long heapBytes, Path folder, ServerApi.Launch launch) {
        this.node = node;
        this.folder = folder;

        this.heapBytes = heapBytes;
        this.launch = launch;
        this.supervisor = Supervisor.start(
                new Supervisor.Settings("zookeeper", ChildJvm.memoryBytesMax(heapBytes), POLL_INTERVAL),
                this,
                node.environment(),
                node.sandboxes());
    }

    ServerApi.Launch launch() {
        return launch;
    }

    @Override
    public List<String> command(Sandbox sandbox) {
        sandbox.write(folder)
                .bind(Address.parse(launch.listen()).port(), PORTS)
                .connectAnywhere()
                .tasks(ChildJvm.TASKS_MAX);
        HandshakeSigner signer = new HandshakeSigner(sandbox, node.environment().disk());
        prepared = Optional.of(new Prepared(
                launch.with(
                        TlsPaths.of(
                                TlsPaths.files(launch.clientTls()).map(files -> signer.share("zookeeper.tls", files))),
                        TlsPaths.of(TlsPaths.files(launch.nodeTls()).map(files -> signer.share("peer.tls", files)))),
                signer));
        return ChildJvm.command(sandbox, heapBytes, List.of(), ServerMain.class);
    }

    @Override
    public Supervisor.Instance awaitReady(Process process) throws InterruptedException, ExecutionException {
        PipeRpc rpc = PipeRpc.to(process);
        Child started = new Child(rpc, new AccessFeed(rpc, node, EnsembleSource.KIND));
        child = Optional.of(started);
        started.access.start();
        prepared.orElseThrow().signer.serve(rpc);
        rpc.call(ServerApi.START, prepared.orElseThrow().launch).get();
        linksChanged();
        return started;
    }

    /** It warns, with a stack trace, of each failed connection to a server that is down. */
    @Override
    public boolean log(String line) {
        return line.startsWith("ERROR") || line.startsWith("WARN: fsync") || line.contains("OutOfMemoryError");
    }

    /** Returns an error if the server has exited or does not respond, and otherwise an empty string. */
    String error() {
        return supervisor.status().error().reveal();
    }

    void accessChanged() {
        child.ifPresent(running -> running.access.changed());
    }

    /** Returns when the simulated faults are in force. */
    synchronized void linksChanged() {
        List<LinkStatus> links = node.links().links();
        ServerApi.Links shapes = new ServerApi.Links(
                links.stream()
                        .filter(link -> link.shape().cut())
                        .map(link -> link.peer().name())
                        .collect(Collectors.toSet()),
                links.stream()
                        .collect(Collectors.toMap(
                                link -> link.peer().name(),
                                link -> 2 * link.shape().delay().toNanos())));
        call(ServerApi.SET_LINKS, shapes, REPORT_TIMEOUT)
                .exceptionally(_ -> false)
                .join();
    }

    ServerApi.Report report() {
        return call(ServerApi.REPORT, true, REPORT_TIMEOUT)
                .exceptionally(_ -> ServerApi.Report.NONE)
                .join();
    }

    ZkApi.Znode execute(Caller caller, ZkApi.Operation operation) throws InterruptedException {
        try {
            child.orElseThrow().access.send();
            return call(
                            ServerApi.EXECUTE,
                            new ServerApi.Execution(AccessFeed.encode(caller), operation),
                            Duration.ofMinutes(1))
                    .get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw new Refusal(UNKNOWN_OUTCOME, "ZooKeeper did not respond.", e);
            }
            throw Refusal.wrapping(e, REFUSED, Tasks.messageOf(e));
        }
    }

    <Q, R> CompletableFuture<R> call(PipeRpc.Method<Q, R> method, Q request, Duration timeout) {
        return child.map(running ->
                        running.rpc.call(method, request).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("ZooKeeper is starting")));
    }

    @Override
    public void close() {
        supervisor.close();
    }
}
