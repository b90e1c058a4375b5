package meridian.store.shard;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntFunction;
import meridian.access.AccessCodec;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.base.Ticker;
import meridian.base.Urgency;
import meridian.raft.Command;
import meridian.raft.Position;
import meridian.raft.Replicator;
import meridian.store.Freshness;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.StoreError;
import meridian.store.Transaction;
import meridian.store.log.CommandResult;
import meridian.store.log.Part;

/** Both ends of the requests that a node sends to another node's replica. */
public final class Forwarding {
    /** Well below the transport's limits, which Raft's own messages share. Long polls are counted separately. */
    private static final Limit REQUESTS = new Limit("requests that are forwarded to one node", 6000);

    private static final int RESPONSE_BYTES_MAX = 60 << 20;

    /** A large request counts as several. */
    private static final int BYTES_PER_REQUEST = 16 << 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MEDIAN_TIMEOUT = Duration.ofMinutes(5);

    private final Peers peers;
    private final IntFunction<Optional<ReplicaServer>> replicas;
    private final Ticker ticker;
    private final Map<NodeId, Semaphore> requests = new ConcurrentHashMap<>();
    private final Map<NodeId, Semaphore> polls = new ConcurrentHashMap<>();

    /** Delivers a request to {@link #serve} on another node, at most once. */
    @FunctionalInterface
    public interface Peers {
        CompletableFuture<Outcome<byte[]>> call(NodeId node, byte[] request, Duration timeout);
    }

    Forwarding(Peers peers, IntFunction<Optional<ReplicaServer>> replicas, Ticker ticker) {
        this.peers = peers;
        this.replicas = replicas;
        this.ticker = ticker;
    }

    CompletableFuture<Outcome<Replicator.Applied>> submit(NodeId node, int group, Command command, Urgency urgency) {
        ByteWriter out = new ByteWriter(40 + command.body().length())
                .varint(group)
                .bool(true)
                .u64(command.session())
                .varint(command.number())
                .varint(command.settledBelow())
                .bytes(command.body())
                .bool(urgency == Urgency.AT_ONCE);
        return call(
                node,
                out,
                TIMEOUT,
                requests,
                in -> new Replicator.Applied(new Position(in.varint(), in.varint()), in.bytes()));
    }

    <T> CompletableFuture<Reply<T>> query(NodeId node, int group, Caller caller, Freshness freshness, Query<T> query) {
        ByteWriter out = new ByteWriter(128).varint(group).bool(false);
        out.list(
                caller instanceof Caller.Node ? List.<Caller>of() : List.of(caller),
                client -> AccessCodec.writeCaller(out, client));
        QueryCodec.write(out.u64(freshness.shift(-ticker.nanos()).sinceNanos()).varint(freshness.revision()), query);
        return call(
                        node,
                        out,
                        timeout(query),
                        query instanceof Query.Changes ? polls : requests,
                        in -> QueryCodec.result(query).decode(in.bytes()))
                .thenApply(outcome ->
                        outcome instanceof Outcome.Applied<CommandResult<T>>(CommandResult.Given<T>(Reply<T> reply))
                                ? reply
                                : Replies.idempotent(
                                        Reply.of(outcome, Reply.Header.NONE).<T>failure()));
    }

    private static Duration timeout(Query<?> query) {
        return switch (query) {
            case Query.Changes _ -> ChangePolls.TIMEOUT.multipliedBy(2);
            case Query.Median _ -> MEDIAN_TIMEOUT;
            case Query.Range(RangeQuery range) when !range.range().isSingle() -> SCAN_TIMEOUT;
            case Query.Evaluate(Part part) when !part.transaction().equals(Transaction.EMPTY) -> SCAN_TIMEOUT;
            default -> TIMEOUT;
        };
    }

    private <T> CompletableFuture<Outcome<T>> call(
            NodeId node,
            ByteWriter request,
            Duration timeout,
            Map<NodeId, Semaphore> limits,
            Function<ByteReader, T> result) {
        Semaphore free = limits.computeIfAbsent(node, _ -> new Semaphore((int) REQUESTS.max()));
        int permits = 1 + request.length() / BYTES_PER_REQUEST;
        if (!free.tryAcquire(permits)) {
            return CompletableFuture.completedFuture(
                    Outcome.notApplied(Outcome.Refusal.OVERLOADED, REQUESTS.exceeded(REQUESTS.max() + 1)));
        }
        return peers.call(node, request.toArray(), timeout).thenApply(outcome -> {
            free.release(permits);
            return switch (outcome) {
                case Outcome.Applied<byte[]>(byte[] response) -> Outcome.read(new ByteReader(response), result);
                case Outcome.NotApplied<byte[]>(var refusal, String message) -> Outcome.notApplied(refusal, message);
                case Outcome.Unknown<byte[]>(String message) -> Outcome.unknown(message);
            };
        });
    }

    /** Does not block. */
    public CompletableFuture<byte[]> serve(byte[] request) {
        ByteReader in = new ByteReader(request);
        int group = in.number();
        Optional<ReplicaServer> replica = replicas.apply(group);
        if (replica.isEmpty()) {
            return CompletableFuture.completedFuture(encode(
                    Outcome.notApplied(Outcome.Refusal.NO_LEADER, "no replica of group " + group + " is ready")));
        }
        if (in.bool()) {
            return replica.get()
                    .submit(
                            new Command(in.u64(), in.varint(), in.varint(), in.bytes()),
                            in.bool() ? Urgency.AT_ONCE : Urgency.WITH_OTHERS)
                    .thenApply(outcome -> outcome.write(
                                    new ByteWriter(64),
                                    (out, applied) -> out.varint(
                                                    applied.position().term())
                                            .varint(applied.position().index())
                                            .bytes(applied.result()))
                            .toArray());
        }
        Caller caller =
                in.list(() -> AccessCodec.readCaller(in)).stream().findFirst().orElse(Caller.NODE);
        return serve(
                replica.get(), caller, new Freshness(in.u64(), in.varint()).shift(ticker.nanos()), QueryCodec.read(in));
    }

    private static <T> CompletableFuture<byte[]> serve(
            ReplicaServer replica, Caller caller, Freshness freshness, Query<T> query) {
        return replica.query(caller, freshness, query).thenApply(reply -> {
            if (Replies.idempotent(reply) instanceof Reply.NotApplied<T>(var refusal, String message)) {
                return encode(Outcome.notApplied(refusal, message));
            }
            Bytes result = QueryCodec.result(query).encode(new CommandResult.Given<>(reply));
            if (result.length() > RESPONSE_BYTES_MAX) {
                result = QueryCodec.result(query)
                        .encode(new CommandResult.Given<>(
                                new Reply.Refused<>(new StoreError.TooLarge(result.length(), RESPONSE_BYTES_MAX))));
            }
            return encode(Outcome.applied(result));
        });
    }

    private static byte[] encode(Outcome<Bytes> outcome) {
        return outcome.write(new ByteWriter(128), ByteWriter::bytes).toArray();
    }
}
