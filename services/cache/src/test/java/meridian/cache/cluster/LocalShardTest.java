package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.NodeId;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.cache.region.Regions;
import meridian.net.Transport;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LocalShardTest {
    private final EventLoop loop = new DefaultEventLoop();
    private final Cache cache = new Cache(
            Commands.table(),
            new Settings(64 << 20, Eviction.ALLKEYS_LFU),
            AccessRules.NONE,
            Machine.clock(),
            new SeededRandomness(1));

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /** When all nodes stop, the last one may be given the shards of those that have saved them a moment before. */
    @Test
    void an_empty_shard_is_saved_only_if_clients_have_emptied_it() {
        Transport links = new Links().of(new NodeId("n1"));
        CacheCluster.Around around =
                new CacheCluster.Around(cache.commands(), AccessRules.NONE, 1 << 20, new ClientMemory(1 << 20));
        CacheCluster.Layout layout = new CacheCluster.Layout(
                Address.parse("127.0.0.1:1"),
                "eu",
                CacheCluster.Mode.PLAIN,
                1,
                Regions.GLOBAL,
                List.of(),
                Duration.ofMinutes(1));
        LocalShard shard = new LocalShard(
                0,
                cache,
                layout,
                links,
                loop,
                new ForwardingProxy(links, new CacheThreads(List.of(loop)), List.of(cache), around));

        shard.poll(new ShardMap.Shard("n1", 5, "", List.of()), true, Map.of());
        assertThat(shard.isWorthSaving()).isFalse();
        cache.run(cache.connect(new DiscardingOutlet()), Args.of("del", "old"));
        assertThat(shard.isWorthSaving()).isTrue();
    }
}
