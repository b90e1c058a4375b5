package meridian.cache.persistence;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.ReplicaVerifier;
import meridian.server.Tasks;
import meridian.store.state.StateChecksum;

/** Compares the copies of the shards of which this node is the primary. */
public final class CacheVerifier implements ReplicaVerifier.Groups {
    /** More than the clocks of the nodes differ by, plus the lag of a replica. */
    private static final Duration EXPIRY_HORIZON = Duration.ofMinutes(10);

    private final NodeContext node;
    private final PersistentCache cache;
    private final IntFunction<EventLoop> loops;
    private final ReplicaVerifier verifier;

    CacheVerifier(NodeContext node, PersistentCache cache, IntFunction<EventLoop> loops) {
        this.node = node;
        this.cache = cache;
        this.loops = loops;
        this.verifier = new ReplicaVerifier(
                node,
                "cache",
                node.services().find(ReplicaVerifier.Schedule.class).orElse(ReplicaVerifier.Schedule.NEVER),
                this);
    }

    @Override
    public List<Integer> numbers() {
        return IntStream.range(0, cache.shards().size()).boxed().toList();
    }

    @Override
    public String name(int shard) {
        return "shard " + shard + " of the cache";
    }

    @Override
    public Optional<ReplicaVerifier.Finding> compare(int shard, long bytesPerSecond)
            throws InterruptedException, ExecutionException {
        ShardChecksum.Request request = new ShardChecksum.Request(
                node.environment().randomness().nextLong(),
                node.environment().clock().unixMillis() + EXPIRY_HORIZON.toMillis(),
                bytesPerSecond);
        List<String> copies = Tasks.supply(
                        () -> cache.shards().get(shard).requestChecksums(request), loops.apply(shard))
                .get();
        return copies.isEmpty()
                ? Optional.empty()
                : Optional.of(verifier.collect(shard, request.id(), copies, cache.voters(shard)));
    }

    @Override
    public Optional<Future<StateChecksum>> checksum(int shard, long request) {
        return cache.shards().get(shard).checksum(request);
    }

    @Override
    public void rebuild(int shard, List<String> correctNodes) {
        loops.apply(shard).execute(cache.shards().get(shard)::discard);
    }

    public ComponentStatus describe(ComponentStatus status) {
        return verifier.describe(
                status,
                shard -> cache.voters(shard).contains(node.links().self().name()));
    }
}
