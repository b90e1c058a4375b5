package meridian.raft;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.net.LinkShape;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.net.TransportException;
import meridian.net.TransportException.Delivery;

/** In-process network for the nodes of a test. Links can be cut per direction: messages are then dropped silently. */
final class Switchboard {
    private final Map<NodeId, Line> lines = new ConcurrentHashMap<>();
    private final Set<List<NodeId>> cuts = ConcurrentHashMap.newKeySet();
    private final Set<Service> lost = ConcurrentHashMap.newKeySet();
    private final Set<Service> late = ConcurrentHashMap.newKeySet();
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final Set<Service> held = ConcurrentHashMap.newKeySet();
    private final AtomicInteger callsHeld = new AtomicInteger();
    private final Map<List<Object>, AtomicInteger> sent = new ConcurrentHashMap<>();

    private final Map<Service, Runnable> beforeServing = new ConcurrentHashMap<>();

    private final Queue<Runnable> afterListing = new ConcurrentLinkedQueue<>();

    Transport connect(NodeId node) {
        Line line = new Line(node);
        lines.put(node, line);
        return line;
    }

    void cut(NodeId from, NodeId to) {
        cuts.add(List.of(from, to));
    }

    void isolate(NodeId node) {
        for (NodeId other : new HashSet<>(lines.keySet())) {
            cut(node, other);
            cut(other, node);
        }
    }

    /** Silently drops all requests to this service. */
    void lose(Service service) {
        lost.add(service);
    }

    /** Holds requests to this service until the network is healed. */
    void hold(Service service) {
        late.add(service);
    }

    /** Calls to these services keep waiting, regardless of their timeouts. */
    void holdTheLineFor(Service... services) {
        held.addAll(Set.of(services));
    }

    /** Wraps a node's handler for this service. */
    void intercept(NodeId node, Service service, UnaryOperator<Transport.Handler> around) {
        Objects.requireNonNull(lines.get(node)).handlers.compute(service.number(), (_, was) -> around.apply(was));
    }

    /** Runs an action on the thread of the next node that starts, just before it serves this service. */
    void beforeServing(Service service, Runnable action) {
        beforeServing.put(service, action);
    }

    /** Runs an action on the thread of the next node that lists its connected peers, just after it has done so. */
    void afterListingPeers(Runnable action) {
        afterListing.add(action);
    }

    /** The number of calls held so far. */
    int callsHeld() {
        return callsHeld.get();
    }

    /** How many requests to this service of that node have been sent. */
    int sent(Service service, NodeId to) {
        return sent.computeIfAbsent(List.of(service, to), key -> new AtomicInteger())
                .get();
    }

    void heal() {
        cuts.clear();
        lost.clear();
        late.clear();
        for (Runnable arrival = waiting.poll(); arrival != null; arrival = waiting.poll()) {
            arrival.run();
        }
    }

    private boolean carries(NodeId from, NodeId to) {
        return !cuts.contains(List.of(from, to));
    }

    private final class Line implements Transport {
        private final NodeId node;
        private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();
        private final ExecutorService loop =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        private final List<Runnable> disconnectListeners = new CopyOnWriteArrayList<>();
        private volatile boolean open = true;

        Line(NodeId node) {
            this.node = node;
        }

        @Override
        public NodeId self() {
            return node;
        }

        @Override
        public Address address() {
            return new Address("127.0.0.1", 1);
        }

        @Override
        public void serve(Service service, Handler handler) {
            Optional.ofNullable(beforeServing.remove(service)).ifPresent(Runnable::run);
            handlers.put(service.number(), handler);
        }

        @Override
        public void meet(NodeId peer, Address address) {}

        @Override
        public void forget(NodeId peer) {}

        @Override
        public List<NodeId> connected() {
            List<NodeId> peers = lines.values().stream()
                    .filter(other -> other != this && other.open && carries(other.node, node))
                    .map(Line::self)
                    .toList();
            Optional.ofNullable(afterListing.poll()).ifPresent(Runnable::run);
            return peers;
        }

        @Override
        public CompletableFuture<byte[]> call(NodeId peer, Service service, byte[] request, Duration timeout) {
            sent.computeIfAbsent(List.of(service, peer), key -> new AtomicInteger())
                    .incrementAndGet();
            CompletableFuture<byte[]> reply = new CompletableFuture<>();
            Line other = lines.get(peer);
            if (other == null || !other.open) {
                return CompletableFuture.failedFuture(new TransportException(Delivery.NONE, peer + " is down"));
            }
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            if (carries(node, peer) && !lost.contains(service)) {
                Runnable arrival = () -> other.loop.execute(() -> other.receive(node, service, request, response));
                if (late.contains(service)) {
                    waiting.add(arrival);
                } else {
                    arrival.run();
                }
            }
            response.whenComplete((bytes, failure) -> {
                if (!carries(peer, node)) {
                    return;
                } else if (failure == null) {
                    reply.complete(bytes);
                } else {
                    reply.completeExceptionally(failure);
                }
            });
            if (held.contains(service)) {
                callsHeld.incrementAndGet();
                return reply;
            }
            CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(() -> reply.completeExceptionally(
                            new TransportException(Delivery.UNKNOWN, peer + " did not answer in " + timeout)));
            return reply;
        }

        private void receive(NodeId from, Service service, byte[] request, CompletableFuture<byte[]> response) {
            Handler handler = handlers.get(service.number());
            if (handler == null || !open) {
                response.completeExceptionally(
                        new TransportException(Delivery.NONE, service.name() + " is not served"));
                return;
            }
            handler.handle(from, request).whenComplete((bytes, failure) -> {
                if (failure == null) {
                    response.complete(bytes);
                } else {
                    response.completeExceptionally(
                            new TransportException(Delivery.FAILED, String.valueOf(failure.getMessage())));
                }
            });
        }

        @Override
        public List<LinkStatus> links() {
            return lines.values().stream()
                    .filter(line -> line != this)
                    .map(line -> new LinkStatus(
                            line.node,
                            address(),
                            line.open,
                            !line.open,
                            false,
                            0,
                            LinkShape.NONE,
                            Optional.empty(),
                            0,
                            0,
                            0,
                            0))
                    .toList();
        }

        @Override
        public Runnable onDisconnect(Runnable listener) {
            disconnectListeners.add(listener);
            return () -> disconnectListeners.remove(listener);
        }

        @Override
        public void close() {
            open = false;
            loop.shutdown();
            lines.values().forEach(line -> line.disconnectListeners.forEach(Runnable::run));
        }
    }
}
