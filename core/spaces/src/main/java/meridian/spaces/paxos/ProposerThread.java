package meridian.spaces.paxos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Environment;
import meridian.base.Limit;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.SerialTask;
import meridian.net.Transport;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.paxos.PaxosCodec;
import meridian.paxos.ProposerRuntime;
import meridian.paxos.Request;
import meridian.paxos.Response;
import meridian.server.Tasks;

/** Provides a proposer's thread, clocks and links. Concurrent requests to one acceptor are batched into one message. */
final class ProposerThread implements ProposerRuntime, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMillis(1500);
    private static final int BATCH_REQUESTS = 128;
    private static final int BATCH_BYTES = 256 << 10;

    private final Transport links;
    private final AcceptorThread local;
    private final Environment ports;
    private final Limit requests;
    private final Consumer<Throwable> fatal;
    private final AtomicReference<Configuration> configuration;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Tasks.stateThreads("paxos-proposer"), new ThreadPoolExecutor.DiscardPolicy());
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final SerialTask turns = SerialTask.of(this::turn, thread);
    private final Map<Target, Batch> outbox = new HashMap<>();

    /** Cancels each in-flight request if the space is closed. */
    private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

    private volatile long bytes;

    private record Target(long epoch, AcceptorId acceptor) {}

    private record Batch(ByteWriter message, List<Consumer<Response>> responses) {}

    ProposerThread(
            Configuration first,
            Transport links,
            AcceptorThread local,
            Environment ports,
            int requestsMax,
            Consumer<Throwable> fatal) {
        this.configuration = new AtomicReference<>(first);
        this.links = links;
        this.local = local;
        this.ports = ports;
        this.requests = new Limit("spaces.paxos-requests-max", requestsMax);
        this.fatal = fatal;
    }

    /** From any thread. */
    <T> CompletableFuture<Outcome<T>> request(Consumer<Consumer<Outcome<T>>> request) {
        if (!requests.allows(pending.size() + 1L)) {
            return CompletableFuture.completedFuture(
                    Outcome.notApplied(Outcome.Refusal.OVERLOADED, requests.exceeded(pending.size() + 1L)));
        }
        CompletableFuture<Outcome<T>> response = new CompletableFuture<>();
        Runnable abandon = () -> response.complete(Outcome.unknown("the space was closed on this node"));
        pending.add(abandon);
        execute(() -> request.accept(outcome -> {
            pending.remove(abandon);
            response.complete(outcome);
        }));
        if (thread.isShutdown()) {
            abandon.run();
        }
        return response;
    }

    void learn(Configuration known) {
        configuration.accumulateAndGet(known, (one, other) -> one.epoch() >= other.epoch() ? one : other);
    }

    long bytes() {
        return bytes;
    }

    private void execute(Runnable task) {
        tasks.add(task);
        turns.signal();
    }

    private void turn() {
        try {
            for (int left = tasks.size(); left > 0; left--) {
                tasks.remove().run();
            }
            outbox.forEach(this::flush);
            outbox.clear();
        } catch (RuntimeException | Error e) {
            fatal.accept(e);
        }
    }

    @Override
    public void send(Request.Envelope envelope, Consumer<Response> response) {
        Target target = new Target(envelope.epoch(), envelope.to());
        Batch batch = outbox.computeIfAbsent(
                target,
                _ -> new Batch(
                        PaxosCodec.write(new ByteWriter(1 << 10).varint(target.epoch), target.acceptor),
                        new ArrayList<>()));
        PaxosCodec.write(batch.message, envelope.request());
        batch.responses.add(response);
        if (batch.responses.size() >= BATCH_REQUESTS || batch.message.length() >= BATCH_BYTES) {
            outbox.remove(target);
            flush(target, batch);
        }
    }

    private void flush(Target target, Batch batch) {
        NodeId node = target.acceptor.node();
        List<Consumer<Response>> responses = batch.responses;
        CompletableFuture<byte[]> call = node.equals(links.self())
                ? local.respond(batch.message.toArray()).orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                : links.call(node, AcceptorThread.SERVICE, batch.message.toArray(), TIMEOUT);
        call.whenComplete((reply, failure) -> execute(() -> {
            if (failure == null) {
                ByteReader in = new ByteReader(reply);
                bytes = in.varint();
                responses.forEach(response -> response.accept(PaxosCodec.response(in)));
            } else {
                responses.forEach(response -> response.accept(new Response.Unavailable()));
            }
        }));
    }

    @Override
    public void after(Duration delay, Runnable action) {
        if (delay.isZero()) {
            execute(action);
        } else {
            thread.schedule(() -> execute(action), delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public Configuration configuration() {
        return Objects.requireNonNull(configuration.get());
    }

    @Override
    public long unixMillis() {
        return ports.clock().unixMillis();
    }

    @Override
    public long nanos() {
        return ports.ticker().nanos();
    }

    @Override
    public long nextLong() {
        return ports.randomness().nextLong();
    }

    ExecutorService executor() {
        return thread;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
        pending.forEach(Runnable::run);
    }
}
