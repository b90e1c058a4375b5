package meridian.cluster;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.base.NodeId;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** A typed call between nodes. Nodes have authenticated each other, so a handler checks no permissions. */
public final class Rpc<Q, R> {
    private final Spec<Q, R> spec;
    private final Handler<Q, R> handler;
    private final Transport links;
    private final Supplier<Set<NodeId>> reachable;

    /** A call's name, which must never change, and the formats of its messages. */
    public record Spec<Q, R>(Service service, Codec<Q> request, Codec<R> response) {
        /** For small control messages. */
        public static <Q, R> Spec<Q, R> of(String name, Class<Q> request, Class<R> response) {
            return new Spec<>(Service.named(name, Service.Lane.URGENT), Codec.json(request), Codec.json(response));
        }

        /** For messages that are large or numerous, and must not delay heartbeats. */
        public static <Q, R> Spec<Q, R> bulk(String name, Class<Q> request, Class<R> response) {
            return new Spec<>(Service.named(name, Service.Lane.BULK), Codec.json(request), Codec.json(response));
        }
    }

    public record Codec<T>(Function<T, byte[]> encode, Function<byte[], T> decode) {

        /** A field that is added to a record must be nullable, since older nodes do not send it. */
        public static <T> Codec<T> json(Class<T> type) {
            return new Codec<>(Json::encode, bytes -> Json.decode(bytes, type));
        }
    }

    /** Runs on a virtual thread and may block. The caller receives a {@link Refusal} with its code, and the message of any other exception. */
    @FunctionalInterface
    public interface Handler<Q, R> {
        R handle(Q request);
    }

    Rpc(Spec<Q, R> spec, Handler<Q, R> handler, Transport links, Supplier<Set<NodeId>> reachable) {
        this.spec = spec;
        this.handler = handler;
        this.links = links;
        this.reachable = reachable;
        links.serve(spec.service, (_, request) -> handle(request));
    }

    private CompletableFuture<byte[]> handle(byte[] request) {
        return Tasks.supply(() -> spec.response.encode.apply(handler.handle(spec.request.decode.apply(request))));
    }

    /** The target may be this node. Never retried. */
    public CompletableFuture<R> call(NodeId node, Q request, Duration timeout) {
        byte[] bytes = spec.request.encode.apply(request);
        CompletableFuture<byte[]> response = node.equals(links.self())
                ? handle(bytes).orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                : links.call(node, spec.service, bytes, timeout);
        return response.thenApply(spec.response.decode);
    }

    /** Calls all members that are not known to be down, this one too. The result lacks those that failed or timed out. */
    public CompletableFuture<Map<NodeId, R>> callAll(Q request, Duration timeout) {
        return callEach(reachable.get(), request, timeout);
    }

    /** As {@link #callAll}, for these nodes. */
    public CompletableFuture<Map<NodeId, R>> callEach(Collection<NodeId> nodes, Q request, Duration timeout) {
        Map<NodeId, R> responses = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(nodes.stream()
                        .map(node -> call(node, request, timeout).thenAccept(response -> responses.put(node, response)))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> responses);
    }

    /** Completes when a majority of the calls has succeeded, and fails when that has become impossible. */
    public static CompletableFuture<Boolean> majority(List<? extends CompletableFuture<?>> calls) {
        CompletableFuture<Boolean> majority = new CompletableFuture<>();
        AtomicInteger needed = new AtomicInteger(calls.size() / 2 + 1);
        AtomicInteger spare = new AtomicInteger(calls.size() - needed.get());
        calls.forEach(call -> call.whenComplete((_, failure) -> {
            if (failure == null && needed.decrementAndGet() == 0) {
                majority.complete(true);
            } else if (failure != null && spare.decrementAndGet() < 0) {
                majority.completeExceptionally(failure);
            }
        }));
        return majority;
    }
}
