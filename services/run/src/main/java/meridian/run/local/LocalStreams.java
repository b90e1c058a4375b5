package meridian.run.local;

import static meridian.server.Refusal.Code.BUSY;
import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import meridian.access.Caller;
import meridian.api.Releases;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.Rpc;
import meridian.run.Link;
import meridian.run.Streams;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Keeps the streams of this node, and passes the calls for the others on. A stream's id begins with the name of its node. */
final class LocalStreams implements Streams, AutoCloseable {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** Each takes two small processes, and one of the calls that its user may have in progress. */
    private static final int PER_APPLICATION_MAX = 32;

    private final Agent agent;
    private final Map<String, LocalStream> streams = new ConcurrentHashMap<>();

    /** The streams of runs that no user has claimed yet, by application and run. */
    private final Map<List<String>, String> unclaimed = new ConcurrentHashMap<>();

    private final Rpc<Opening, String> opens;
    private final Rpc<Transfer, Chunk> reads;
    private final Rpc<Transfer, Boolean> writes;
    private final Rpc<Transfer, Boolean> closes;

    /** It has a command, a port, or neither for the stream of a run. */
    record Opening(String application, String process, List<String> command, int port) {}

    record Transfer(String application, String stream, Chunk chunk) {}

    LocalStreams(Agent agent) {
        this.agent = agent;
        Cluster cluster = agent.node.cluster();
        this.opens = cluster.rpc(Rpc.Spec.bulk("run-stream-open", Opening.class, String.class), this::openHere);
        this.reads = cluster.rpc(
                Rpc.Spec.bulk("run-stream-read", Transfer.class, Chunk.class),
                transfer -> require(transfer).read(transfer.chunk.offset()));
        this.writes = cluster.rpc(
                Rpc.Spec.bulk("run-stream-write", Transfer.class, Boolean.class),
                transfer -> Refusal.unlessStopping(() -> require(transfer).write(transfer.chunk)));
        this.closes = cluster.rpc(Rpc.Spec.bulk("run-stream-close", Transfer.class, Boolean.class), transfer -> {
            require(transfer).close();
            return true;
        });
    }

    @Override
    public String exec(Target instance, List<String> command) {
        return call(opens, instance.node(), new Opening(instance.application(), instance.id(), command, 0));
    }

    @Override
    public String attach(Target run) {
        return call(opens, run.node(), new Opening(run.application(), run.id(), List.of(), 0));
    }

    @Override
    public String connect(Target instance, int port) {
        return call(opens, instance.node(), new Opening(instance.application(), instance.id(), List.of(), port));
    }

    @Override
    public String connect(String application, Link link) {
        LocalStream stream = create(application);
        stream.connect(agent.node, link, new Caller.Certified(Releases.ACCOUNT_PREFIX + application));
        return stream.id;
    }

    @Override
    public Chunk read(String application, String stream, long offset) {
        return call(reads, nodeOf(stream), new Transfer(application, stream, LocalStream.nothingAt(offset)));
    }

    @Override
    public boolean write(String application, String stream, Chunk chunk) {
        Refusal.unless(chunk.bytes().length() <= CHUNK_BYTES_MAX, INVALID, "A write has at most 256 KiB.");
        return call(writes, nodeOf(stream), new Transfer(application, stream, chunk));
    }

    @Override
    public void close(String application, String stream) {
        var _ = call(closes, nodeOf(stream), new Transfer(application, stream, LocalStream.nothingAt(0)));
    }

    private NodeId nodeOf(String stream) {
        return agent
                .node
                .cluster()
                .nodes(member -> stream.startsWith(member.node().name() + "/"))
                .stream()
                .findFirst()
                .orElseThrow(LocalStreams::ended);
    }

    private static Refusal ended() {
        return new Refusal(NOT_FOUND, "The stream has ended.");
    }

    private static <Q, R> R call(Rpc<Q, R> rpc, NodeId node, Q request) {
        try {
            return rpc.call(node, request, CALL_TIMEOUT).join();
        } catch (CompletionException e) {
            throw Refusal.in(e).orElse(new Refusal(UNAVAILABLE, node + " does not respond: " + Tasks.messageOf(e), e));
        }
    }

    private LocalStream require(Transfer transfer) {
        LocalStream stream = streams.get(transfer.stream);
        if (stream == null || !stream.application.equals(transfer.application)) {
            throw ended();
        }
        return stream;
    }

    private synchronized LocalStream create(String application) {
        long open = streams.values().stream()
                .filter(each -> each.application.equals(application))
                .count();
        Refusal.unless(
                open < PER_APPLICATION_MAX,
                BUSY,
                "The application has " + PER_APPLICATION_MAX + " streams on this node: end some.");
        LocalStream stream = new LocalStream(
                application,
                agent.node.cluster().self().node(),
                agent.node.environment().randomness());
        streams.put(stream.id, stream);
        Tasks.run(stream::closeWhenIdle)
                .whenComplete((_, _) -> unclaimed.values().remove(stream.id));
        stream.onClose(() -> streams.remove(stream.id));
        return stream;
    }

    /** Creates the stream of a run that is about to start. */
    LocalStream.Entrance expect(String application, String run) {
        LocalStream stream = create(application);
        LocalStream.Entrance entrance = stream.listen();
        unclaimed.put(List.of(application, run), stream.id);
        return entrance;
    }

    private String openHere(Opening opening) {
        if (opening.command.isEmpty() && opening.port == 0) {
            String id = unclaimed.remove(List.of(opening.application, opening.process));
            if (id == null) {
                throw new Refusal(UNAVAILABLE, "The run has not started, or has a user already.");
            }
            require(new Transfer(opening.application, id, LocalStream.nothingAt(0)))
                    .accept(true);
            return id;
        }
        Isolation instance = agent.launchOf(opening.application, opening.process)
                .orElseThrow(() -> new Refusal(NOT_FOUND, "The instance " + opening.process + " is not running."))
                .isolation()
                .orElseThrow(
                        () -> new Refusal(REFUSED, "Its node does not isolate the instance, and so cannot enter it."));
        LocalStream stream = create(opening.application);
        instance.openStream(stream.listen(), opening.command, opening.port);
        stream.accept(opening.port == 0);
        return stream.id;
    }

    @Override
    public void close() {
        streams.values().forEach(LocalStream::close);
    }
}
