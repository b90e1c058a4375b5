package meridian.cache.cluster;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import meridian.base.ByteReader;
import meridian.base.NodeId;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.Database;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.cache.region.RegionSync;
import meridian.cache.region.Regions;
import meridian.testkit.SeededRandomness;

/**
 * The primaries of one shard in three regions, on one thread. A seed decides when messages arrive, and which are lost.
 */
final class SimulatedRegions {
    private static final int POLL_MILLIS = 100;

    final Region eu;
    final Region us;
    final Region ap;
    final List<Region> all;

    private final SeededRandomness random;
    private final Links links = new Links();
    private final List<Runnable> tasks = new ArrayList<>();
    private long now = 1_800_000_000_000L;
    double loss;

    SimulatedRegions(Regions regions, long seed, long memory) {
        random = new SeededRandomness(seed);
        eu = new Region("eu", regions, memory);
        us = new Region("us", regions, memory);
        ap = new Region("ap", regions, memory);
        all = List.of(eu, us, ap);
        pass(1000);
    }

    final class Region {
        final Cache cache;
        final RegionSync sync;
        private final NodeId node;
        private final Client client;
        boolean cut;
        long skew;

        Region(String name, Regions regions, long memory) {
            node = new NodeId(name);
            cache = new Cache(
                    Commands.table(),
                    new Settings(memory, Eviction.ALLKEYS_LFU),
                    AccessRules.NONE,
                    () -> now + skew,
                    random.fork());
            sync = new RegionSync(cache, regions, name, links.of(node), tasks::add);
            client = cache.connect(new DiscardingOutlet());
            links.of(node)
                    .serve(
                            RegionSync.SERVICE,
                            (from, message) -> CompletableFuture.supplyAsync(
                                    () -> {
                                        travel(from);
                                        ByteReader in = new ByteReader(message);
                                        in.number();
                                        byte[] response = receive(from, in);
                                        travel(from);
                                        return response;
                                    },
                                    tasks::add));
        }

        /** A failure here must not pass for a lost message. */
        private byte[] receive(NodeId from, ByteReader in) {
            try {
                return sync.receive(from, in);
            } catch (RuntimeException e) {
                tasks.add(() -> {
                    throw e;
                });
                throw e;
            }
        }

        private void travel(NodeId from) {
            if (cut || random.chance(loss) || all.stream().anyMatch(each -> each.cut && each.node.equals(from))) {
                throw new IllegalStateException("lost");
            }
        }

        /** Returns the last line of the reply. */
        String request(String line) {
            now++;
            return run(line.split(" ", -1)).lines().toList().getLast();
        }

        String run(String... args) {
            client.renew();
            cache.tick();
            cache.run(client, Args.of((Object[]) args));
            cache.abort(client, null);
            return new String(client.reply().written(), StandardCharsets.ISO_8859_1);
        }

        /** Another node becomes the shard's primary. */
        void failOver(boolean withCopy) {
            sync.stop();
            if (!withCopy) {
                cache.allDatabases().forEach(Database::clear);
            }
            poll();
        }

        private void poll() {
            cache.expireSome();
            sync.poll(all.stream()
                    .filter(each -> each != this)
                    .collect(Collectors.toMap(each -> each.node.name(), each -> each.node)));
        }
    }

    void step() {
        if (!tasks.isEmpty()) {
            tasks.remove(random.nextInt(tasks.size())).run();
        }
    }

    void poll() {
        now += POLL_MILLIS;
        all.forEach(Region::poll);
    }

    void pass(long millis) {
        for (long left = millis; left > 0; left -= POLL_MILLIS) {
            poll();
            while (!tasks.isEmpty()) {
                step();
            }
        }
    }

    void cutAll() {
        pass(POLL_MILLIS);
        all.forEach(each -> each.cut = true);
    }

    void heal() {
        loss = 0;
        all.forEach(each -> each.cut = false);
        pass(3000);
    }
}
