package meridian.cache.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.net.LinkStatus;
import meridian.net.Service;
import meridian.net.Transport;

/** In-process links between nodes. Calls arrive immediately. */
final class Links {
    private final Map<String, Transport.Handler> handlers = new ConcurrentHashMap<>();

    Transport of(NodeId node) {
        return new Link(node);
    }

    private final class Link implements Transport {
        private final NodeId self;

        private Link(NodeId self) {
            this.self = self;
        }

        @Override
        public NodeId self() {
            return self;
        }

        @Override
        public Address address() {
            return Address.parse("127.0.0.1:1");
        }

        @Override
        public void serve(Service service, Handler handler) {
            handlers.put(self + " " + service, handler);
        }

        @Override
        public void meet(NodeId peer, Address address) {
            // They all know each other.
        }

        @Override
        public void forget(NodeId peer) {
            // They all know each other.
        }

        @Override
        public CompletableFuture<byte[]> call(NodeId peer, Service service, byte[] request, Duration timeout) {
            return Objects.requireNonNull(handlers.get(peer + " " + service)).handle(self, request);
        }

        @Override
        public Runnable onDisconnect(Runnable listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<LinkStatus> links() {
            return List.of();
        }

        @Override
        public void close() {
            // It holds nothing.
        }
    }
}
