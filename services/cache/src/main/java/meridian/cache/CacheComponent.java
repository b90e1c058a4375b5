package meridian.cache;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import meridian.base.NodeId;
import meridian.cache.command.RequiredPermission;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Counts;
import meridian.cache.spread.Spread;
import meridian.cache.tool.CacheCommands;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.NodePlace;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import org.jspecify.annotations.Nullable;

/** A cache that Redis clients use. */
public final class CacheComponent implements Component<CacheConfig> {
    private static final double HEAP_SHARE_MAX = 0.8;

    @Override
    public String name() {
        return "cache";
    }

    @Override
    public String meaning() {
        return "A cache that Redis clients use.";
    }

    @Override
    public CacheConfig configure(Fields section) {
        return CacheConfig.read(section);
    }

    @Override
    public List<CommandEntry> commands(CommandContext context) {
        return CacheCommands.all(context);
    }

    @Override
    public List<String> resourceKinds() {
        return RequiredPermission.KINDS;
    }

    @Override
    public RunningComponent start(CacheConfig config, NodeContext node) {
        if (config.startup() == Startup.NEVER) {
            return () -> {};
        }
        long heap = Runtime.getRuntime().maxMemory();
        if (config.memory() > heap * HEAP_SHARE_MAX) {
            throw new Refusal(
                    "cache.memory is " + (config.memory() >> 20) + " MiB, more than 80% of the node's heap of "
                            + (heap >> 20) + " MiB: lower it, or give the node a larger heap.");
        }
        AtomicReference<@Nullable CacheAccess> access = new AtomicReference<>();
        CacheServer server = CacheServer.start(
                config,
                node.ports(),
                loop -> {
                    CacheAccess rules = new CacheAccess(node.access(), node.audit(), loop);
                    access.set(rules);
                    rules.catchUp();
                    return rules;
                },
                (loop, around, caches) -> Spread.over(
                        around,
                        caches,
                        config.layout(node.use(NodePlace.class)),
                        new Spread.Surroundings(
                                node.store(),
                                node.links(),
                                node.ports(),
                                node.folder().resolve(name()),
                                loop,
                                () -> Objects.requireNonNull(access.get()).isReady(),
                                node.diskAlarm()::refusal)));
        if (config.startup() == Startup.ALWAYS) {
            server.spread().use();
        }
        node.watchdog().watch(name(), "commands", server.loop(), new LeaderHandover(node));
        CacheMetrics.register(node.metrics(), server.spread());
        return new Running(server, config.memory());
    }

    record Running(CacheServer server, long memory) implements RunningComponent {
        private static final int MEBIBYTE = 1 << 20;

        @Override
        public Optional<ComponentStatus> status() {
            Spread spread = server.spread();
            List<Cache> caches = spread.caches();
            long keys = CacheMetrics.keys(caches);
            long used = caches.stream().mapToLong(Cache::usedBytes).sum();
            ObjectNode details = JsonNodeFactory.instance.objectNode();
            details.put("listen", server.address().toString());
            details.put("keys", keys);
            details.put("bytes", used);
            details.put("hits", sum(caches, Counts::hits));
            details.put("misses", sum(caches, Counts::misses));
            details.put("evicted", sum(caches, Counts::evicted));
            details.put("unconfirmedWrites", spread.lag().writes());
            details.put("regionBacklog", spread.lag().keys());
            ArrayNode shards = details.putArray("shards");
            for (int i = 0; i < caches.size(); i++) {
                shards.addObject()
                        .put("owner", spread.owner(i).map(NodeId::name).orElse(""))
                        .put("copies", caches.get(i).copies());
            }
            if (!spread.isInUse()) {
                details.put("idle", true);
                return Optional.of(
                        new ComponentStatus(true, server.address() + ": waiting for its first client", details));
            }
            String owns = caches.size() == 1
                    ? spread.owned() == 1 ? "owner" : "copy"
                    : "owns " + spread.owned() + " of " + caches.size() + " shards";
            return Optional.of(new ComponentStatus(
                    true,
                    server.address() + ": " + owns + ", " + keys + " keys, " + used / MEBIBYTE + " of "
                            + memory / MEBIBYTE + " MiB",
                    details));
        }

        private static long sum(List<Cache> caches, ToLongFunction<Counts> figure) {
            return caches.stream()
                    .mapToLong(cache -> figure.applyAsLong(cache.counts()))
                    .sum();
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
