package meridian.cache.cluster;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.cache.engine.PubSub;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.Tasks;

/**
 * Delivers published messages, at most once, to the first shard of each region, where subscribers are. Thread-safe.
 */
final class Broadcast {
    private static final Service SERVICE = Service.named("cache-publish", Service.Lane.BULK);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final long UNCONFIRMED_MAX = 2 << 20;
    private static final int OVERHEAD = 1024;

    private final Transport links;
    private final EventLoop loop;
    private final ShardAgent agent;
    private final ShardRole first;
    private final Map<NodeId, Long> unconfirmed = new ConcurrentHashMap<>();

    /** @param loop of the first shard */
    Broadcast(Transport links, EventLoop loop, ShardAgent agent, ShardRole first) {
        this.links = links;
        this.loop = loop;
        this.agent = agent;
        this.first = first;
    }

    void start() {
        links.serve(SERVICE, (_, message) -> deliver(message));
    }

    /** @param shard whose own subscribers have it already */
    void publish(int shard, byte[] channel, byte[] text) {
        List<NodeId> nodes = agent.subscribersElsewhere();
        if (shard != 0) {
            first.primary().ifPresent(nodes::add);
        }
        for (NodeId node : nodes) {
            if (unconfirmed.getOrDefault(node, 0L) < UNCONFIRMED_MAX) {
                send(
                        node,
                        new ByteWriter(channel.length + text.length)
                                .bytes(channel)
                                .bytes(text)
                                .toArray());
            }
        }
    }

    private void send(NodeId node, byte[] message) {
        long bytes = (long) message.length + OVERHEAD;
        unconfirmed.merge(node, bytes, Long::sum);
        CompletableFuture<byte[]> sent =
                node.equals(links.self()) ? deliver(message) : links.call(node, SERVICE, message, TIMEOUT);
        sent.whenComplete((_, _) -> unconfirmed.merge(node, -bytes, Long::sum));
    }

    private CompletableFuture<byte[]> deliver(byte[] message) {
        return Tasks.supply(
                () -> {
                    ByteReader in = new ByteReader(message);
                    first.cache().publish(PubSub.Kind.CHANNEL, in.byteArray(), in.byteArray());
                    first.cache().flush();
                    return new byte[0];
                },
                loop);
    }
}
