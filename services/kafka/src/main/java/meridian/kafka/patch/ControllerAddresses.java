package meridian.kafka.patch;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.kafka.membership.BrokerMap;
import meridian.server.PatchedLibrary;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.RaftRequest;
import org.apache.kafka.raft.RaftResponse;

/**
 * Sends the requests of the controller quorum to where the controllers are now. Kafka keeps their addresses in the metadata log, and
 * needs a leader to change them. So after a majority has moved, it would never find them again.
 */
public final class ControllerAddresses {
    private volatile Map<Integer, Address> current = Map.of();

    public void set(BrokerMap brokers) {
        current = brokers.brokers().values().stream()
                .collect(Collectors.toMap(BrokerMap.Entry::id, BrokerMap.Entry::controllerAddress));
    }

    public void install(KafkaRaftClient<?> client) {
        var field = PatchedLibrary.field(KafkaRaftClient.class, "channel");
        NetworkChannel original = PatchedLibrary.read(field, client);
        PatchedLibrary.write(field, client, new Redirected(original, this));
    }

    private record Redirected(NetworkChannel original, ControllerAddresses addresses) implements NetworkChannel {
        @Override
        public CompletionStage<RaftResponse.Inbound> send(RaftRequest.Outbound request) {
            Node stored = request.destination();
            Address address = addresses.current.get(stored.id());
            if (address == null || (address.host().equals(stored.host()) && address.port() == stored.port())) {
                return original.send(request);
            }
            return original.send(new RaftRequest.Outbound(
                    request.correlationId(),
                    request.data(),
                    new Node(stored.id(), address.host(), address.port()),
                    request.createdTimeMs()));
        }

        @Override
        public int newCorrelationId() {
            return original.newCorrelationId();
        }

        @Override
        public ListenerName listenerName() {
            return original.listenerName();
        }

        /** Kafka closes the original itself. */
        @Override
        public void close() {}
    }
}
