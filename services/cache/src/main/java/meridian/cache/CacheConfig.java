package meridian.cache;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Persistence;
import meridian.cache.region.Regions;
import meridian.component.NodeLocality;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * The section {@code cache}.
 *
 * @param memory for keys and values, in bytes
 * @param requestMax the maximum command size, in bytes
 * @param clientMemory for all client state besides keys, in bytes
 * @param shards the number of shards
 * @param replicas replicas per shard, if there are several shards
 * @param durable prefixes of the keys that are kept in the store
 * @param warmStart the maximum age of a snapshot; zero for none
 * @param rewriteMin the size below which an append-only file is not rewritten
 */
public record CacheConfig(
        Startup startup,
        PortConfig port,
        Optional<String> advertised,
        long memory,
        Eviction eviction,
        int requestMax,
        long clientMemory,
        CacheCluster.Mode mode,
        int shards,
        int replicas,
        Regions regions,
        List<String> durable,
        Duration warmStart,
        Persistence.Mode persistence,
        long rewriteMin) {
    static final PortSpec PORT = PortSpec.of(6379, true);
    private static final int SHARDS_MAX = 64;

    public CacheConfig {
        if (persistence != Persistence.Mode.NONE && (regions.areApart() || warmStart.isPositive())) {
            throw new IllegalArgumentException(
                    "cache.persistence needs `cache.regions: global`, and replaces cache.warm-start");
        }
        if (regions.areApart() && warmStart.isPositive()) {
            throw new IllegalArgumentException(
                    "cache.warm-start needs `cache.regions: global`: a snapshot would bring back what other regions have deleted");
        }
    }

    CacheCluster.Layout layout(NodeLocality node) {
        return new CacheCluster.Layout(
                new Address(advertised.orElse(node.host()), listen().port()),
                node.region(),
                mode,
                replicas,
                regions,
                durable,
                warmStart);
    }

    /** Returns whether some of the keys with this prefix are durable. */
    boolean mayHaveDurableKeys(String prefix) {
        return durable.stream().anyMatch(each -> each.startsWith(prefix) || prefix.startsWith(each));
    }

    /** A command is held several times while it is decoded and passed on. */
    long clientLimit() {
        return Math.max(clientMemory, 6L * requestMax);
    }

    static CacheConfig read(Fields fields) {
        Persistence.Mode persistence = fields.value(
                "persistence",
                Kind.oneOf(Persistence.Mode.class),
                "none",
                "Whether writes are logged to disk: with an fsync every second (`everysec`), or on a majority of the copies before each reply (`always`), which a job queue needs. The same on all nodes.");
        return new CacheConfig(
                Startup.read(fields, "With `never` this node has neither a port nor a replica."),
                new PortConfig(
                        PORT.read(fields, "Where Redis clients connect. Beyond loopback it requires `cache.tls`."),
                        fields.optionalGroup("tls", CacheConfig::readTls, "TLS for Redis clients.")),
                fields.value(
                        "advertised-host",
                        Kinds.TEXT.orNothing(),
                        "",
                        "The host name or address that cluster and Sentinel clients get. Empty: that of the node's peer address."),
                fields.value(
                        "memory",
                        Kinds.MEMORY,
                        "10%",
                        "Memory for keys and values. It is part of the node's heap, and at most 80% of it."),
                fields.value(
                        "eviction",
                        Kind.oneOf(Eviction.class),
                        persistence == Persistence.Mode.NONE ? "allkeys-lfu" : "noeviction",
                        "The eviction policy, named as in Redis. With `persistence` the default is `noeviction`."),
                fields.value("request-bytes-max", Kinds.SIZE, "16MiB", "The longest command that a client may send."),
                fields.value(
                        "client-memory",
                        Kinds.MEMORY,
                        "20%",
                        "Memory for all client state besides keys: unfinished and queued commands, subscriptions, watched keys. Above it the largest client is disconnected. It is at least six times `request-bytes-max`."),
                fields.value(
                        "mode",
                        Kind.oneOf(CacheCluster.Mode.class),
                        "plain",
                        "How a node handles a key whose primary is another node: it forwards the command (`plain`), or replies `MOVED` (`cluster`). Clients in cluster mode work with both."),
                fields.value(
                        "shards",
                        Kinds.number("a whole number from 1 to " + SHARDS_MAX, 1, SHARDS_MAX),
                        "1",
                        "The number of shards, so that several nodes share the load. All nodes need the same number; changing it empties the cache. With more than one, multi-key commands need their keys in one slot, as in Redis Cluster."),
                fields.value(
                        "copies",
                        Kinds.COUNT_OR_NONE,
                        "1",
                        "Replicas per shard, besides the primary. With a single shard, all nodes have it."),
                new Regions(
                        fields.value(
                                "regions",
                                Kind.oneOf(Regions.Mode.class),
                                "global",
                                "One cache for all regions (`global`), or one in each: only deletions reach the others (`local`), one writes and the others read (`home`), or all write (`active`). The same on all nodes."),
                        fields.optional("home", Kinds.NAME, "The region that writes, with `regions: home`.")
                                .orElse("")),
                fields.values(
                        "durable",
                        Kinds.TEXT,
                        "Keys with these prefixes, also in their hash tag, are kept in the store: linearizable, and on disk when acknowledged. The same on all nodes."),
                fields.value(
                        "warm-start",
                        Kinds.PERIOD_OR_NONE,
                        "0s",
                        "A node that is stopped saves its keys, and loads them if it starts within this time. `0s` for never."),
                persistence,
                fields.value(
                        "aof-rewrite-min-size",
                        Kinds.SIZE,
                        "64MiB",
                        "A shard's append-only file is rewritten when it has doubled since the last rewrite, and is larger than this."));
    }

    private static TlsFiles readTls(Fields fields) {
        return TlsFiles.read(
                fields,
                fields.optional(
                        "authorities",
                        Kinds.FILE,
                        "PEM file with the CAs for client certificates. Clients then need one while access control is off."));
    }

    Address listen() {
        return port.listen();
    }
}
