package meridian.kafka.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Address;
import meridian.kafka.KafkaComponentConfig;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.patch.ClientGuard;
import meridian.kafka.security.NodeCredential;
import meridian.kafka.security.PasswordCheck;
import meridian.kafka.security.PrincipalBuilder;
import meridian.kafka.security.ReloadedTls;
import meridian.kafka.security.RoleAuthorizer;
import meridian.server.TlsFiles;

/** Kafka configuration of one broker: safe, small, and authorized by Meridian. */
public final class BrokerSettings {
    /** Kafka writes this file when it formats a folder. */
    public static final String FORMATTED = "meta.properties";

    static final String CLIENTS = "CLIENTS";
    static final String LOGINS = "LOGINS";
    static final String BROKERS = "BROKERS";
    static final String CONTROLLERS = "CONTROLLERS";

    /** Those for clients, logins, brokers and controllers. */
    public static final int PORTS = 4;

    /** The number of client ports; the inter-broker ports follow them. */
    private static final int INTERNAL = 2;

    private static final String NODE_MECHANISM = "SCRAM-SHA-256";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String BEARER = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

    /** Small defaults, since the node runs other services. {@code kafka.settings} overrides them. */
    private static final Map<String, String> SMALL = Map.ofEntries(
            Map.entry("num.network.threads", "2"),
            Map.entry(of(CONTROLLERS, "num.network.threads"), "1"),
            Map.entry("num.io.threads", "4"),
            Map.entry("background.threads", "2"),
            Map.entry("num.recovery.threads.per.data.dir", "1"),
            Map.entry("group.coordinator.threads", "1"),
            Map.entry("group.coordinator.background.threads", "1"),
            // Otherwise an idle controller replicates and syncs an empty record twice a second.
            Map.entry("metadata.max.idle.interval.ms", "0"),
            Map.entry("log.cleaner.dedupe.buffer.size", "4194304"),
            Map.entry("log.cleaner.io.buffer.size", "131072"),
            Map.entry("offsets.topic.num.partitions", "8"),
            Map.entry("transaction.state.log.num.partitions", "8"),
            Map.entry("share.coordinator.state.topic.num.partitions", "8"),
            // The delay relay stores metadata with its offsets.
            Map.entry("offset.metadata.max.bytes", "65536"));

    /** Limits on resources that clients can consume. */
    private static final Map<String, String> BOUNDED = Map.of(
            "socket.request.max.bytes", "16777216",
            // Before a login, and not counted among the queued bytes.
            "sasl.server.max.receive.size", Integer.toString(ClientGuard.UNTRUSTED_REQUEST_BYTES_MAX),
            "queued.max.request.bytes", "67108864",
            "max.decompressed.message.bytes", "67108864",
            "fetch.max.bytes", "16777216",
            "max.connections", "2000",
            "auto.create.topics.enable", "false");

    /** The certificates for the client ports and for the inter-broker ports, at the paths by which the broker can read them. */
    public record Tls(Optional<TlsFiles> clients, Optional<TlsFiles> nodes) {
        static final Tls NONE = new Tls(Optional.empty(), Optional.empty());
    }

    private BrokerSettings() {}

    /**
     * @param host the name by which other nodes reach this one
     * @param rack see {@code Rack}
     */
    public static Map<String, String> of(
            KafkaComponentConfig config,
            BrokerMap brokers,
            String node,
            String host,
            String rack,
            Tls tls,
            Path folder) {
        BrokerMap.Entry self = brokers.of(node);
        Map<String, String> settings = new TreeMap<>(SMALL);
        settings.putAll(BOUNDED);
        // A message is acknowledged when it is on disk on two brokers.
        int replicas = brokers.replicationFactor();
        String synchronous = replicas == 1 ? "1" : "2";
        settings.put("log.flush.interval.messages", "1");
        settings.put("min.insync.replicas", synchronous);
        settings.put("default.replication.factor", Integer.toString(replicas));
        settings.put("offsets.topic.replication.factor", Integer.toString(replicas));
        settings.put("transaction.state.log.replication.factor", Integer.toString(replicas));
        settings.put("transaction.state.log.min.isr", synchronous);
        settings.put("share.coordinator.state.topic.replication.factor", Integer.toString(replicas));
        settings.put("share.coordinator.state.topic.min.isr", synchronous);
        // A queue's dead-letter topic is named after the queue.
        settings.put("errors.deadletterqueue.topic.name.prefix", "");
        settings.put("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector");

        // A transaction's minimum wait if the previous one is still completing; it adds latency to delayed messages.
        settings.put("add.partitions.to.txn.retry.backoff.ms", "3");
        // Flink keeps a transaction open while its job is down, and loses its messages if the broker aborts it.
        settings.put(
                "transaction.max.timeout.ms", Long.toString(Duration.ofDays(7).toMillis()));
        config.tieredStorage().ifPresent(location -> {
            String metadata = "rlmm.config.remote.log.metadata.";
            settings.putAll(TieredStorage.settings(location));
            settings.put(metadata + "topic.num.partitions", "8");
            settings.put(metadata + "topic.replication.factor", Integer.toString(replicas));
            settings.put(metadata + "topic.min.isr", synchronous);
            // After this time Kafka would exit the process.
            settings.put(metadata + "initialization.retry.max.timeout.ms", Long.toString(Long.MAX_VALUE));
            client(brokers, node, tls.nodes)
                    .forEach((name, value) -> settings.put(metadata + "common.client." + name, value.toString()));
        });
        settings.putAll(config.settings());

        settings.put("process.roles", self.controller() ? "broker,controller" : "broker");
        settings.put("node.id", Integer.toString(self.id()));
        settings.put("broker.rack", rack);
        settings.put("log.dirs", folder.toString());
        settings.put("controller.quorum.bootstrap.servers", brokers.controllers());
        settings.put("controller.quorum.auto.join.enable", Boolean.toString(self.controller()));
        // The other brokers may start much later.
        settings.put("initial.broker.registration.timeout.ms", Integer.toString(Integer.MAX_VALUE));
        listen(settings, config, host, tls.nodes.isPresent(), self.controller());
        protect(settings, tls, brokers.secret());
        return settings;
    }

    /**
     * The inter-broker address; the next port is the controller's. Without certificates all nodes are on loopback, and
     * so are these ports, whose clients are superusers.
     */
    public static Address forBrokers(KafkaComponentConfig config, String host, boolean hasPeerTls) {
        Address first = config.port().listen();
        boolean asConfigured = hasPeerTls ? !first.isWildcard() : first.isLoopback();
        return new Address(asConfigured ? first.host() : host, first.port() + INTERNAL);
    }

    /** The first client port, as clients reach it. */
    public static Address advertised(KafkaComponentConfig config, String host) {
        Address first = config.port().listen();
        return new Address(config.advertised().orElse(first.isWildcard() ? host : first.host()), first.port());
    }

    private static void listen(
            Map<String, String> settings,
            KafkaComponentConfig config,
            String host,
            boolean hasPeerTls,
            boolean controller) {
        Address first = config.port().listen();
        String internal = forBrokers(config, host, hasPeerTls).host();
        String advertised = advertised(config, host).host();
        List<String> names = List.of(CLIENTS, LOGINS, BROKERS, CONTROLLERS);
        List<String> listeners = new ArrayList<>();
        List<String> reported = new ArrayList<>();
        for (int i = 0; i < names.size() - (controller ? 0 : 1); i++) {
            String name = names.get(i) + "://";
            boolean exposed = i < INTERNAL || hasPeerTls;
            listeners.add(name + new Address(exposed ? first.host() : internal, first.port() + i));
            reported.add(name + new Address(i < INTERNAL ? advertised : internal, first.port() + i));
        }
        settings.put("listeners", String.join(",", listeners));
        settings.put("advertised.listeners", String.join(",", reported));
        settings.put("inter.broker.listener.name", BROKERS);
        settings.put("controller.listener.names", CONTROLLERS);
    }

    private static void protect(Map<String, String> settings, Tls tls, String secret) {
        String nodes = saslOver(tls.nodes);
        settings.put(
                "listener.security.protocol.map",
                CLIENTS + (tls.clients.isPresent() ? ":SSL," : ":PLAINTEXT,") + LOGINS + ":" + saslOver(tls.clients)
                        + "," + BROKERS + ":" + nodes + "," + CONTROLLERS + ":" + nodes);
        settings.put("authorizer.class.name", RoleAuthorizer.class.getName());
        settings.put("principal.builder.class", PrincipalBuilder.class.getName());

        settings.put("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER");
        settings.put(of(LOGINS, "plain.sasl.server.callback.handler.class"), PasswordCheck.class.getName());
        settings.put(of(LOGINS, "plain.sasl.jaas.config"), PLAIN + ";");
        settings.put(of(LOGINS, "oauthbearer.sasl.server.callback.handler.class"), PasswordCheck.class.getName());
        settings.put(of(LOGINS, "oauthbearer.sasl.jaas.config"), BEARER + ";");
        for (String listener : List.of(CLIENTS, LOGINS)) {
            tls.clients.ifPresent(files -> ReloadedTls.forServer(
                            files,
                            listener.equals(CLIENTS) && files.authorities().isPresent())
                    .forEach((name, value) -> settings.put(of(listener, name), value)));
        }

        for (String listener : List.of(BROKERS, CONTROLLERS)) {
            tls.nodes.ifPresent(files -> ReloadedTls.forServer(files, false)
                    .forEach((name, value) -> settings.put(of(listener, name), value)));
            settings.put(of(listener, "sasl.enabled.mechanisms"), NODE_MECHANISM);
            settings.put(of(listener, "scram-sha-256.sasl.jaas.config"), nodeLogin(secret));
            settings.put(
                    of(listener, "scram-sha-256.sasl.server.callback.handler.class"), NodeCredential.class.getName());
        }
        settings.put("sasl.mechanism.inter.broker.protocol", NODE_MECHANISM);
        settings.put("sasl.mechanism.controller.protocol", NODE_MECHANISM);
    }

    private static String saslOver(Optional<TlsFiles> tls) {
        return tls.isPresent() ? "SASL_SSL" : "SASL_PLAINTEXT";
    }

    /** Returns the settings for a superuser client of a node's broker. */
    public static Map<String, Object> client(BrokerMap brokers, String node, Optional<TlsFiles> nodeTls) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", brokers.of(node).address());
        // SimulatedLinks reads the id. JMX would need a different one for each client.
        settings.put("client.id", "meridian-" + brokers.of(node).id());
        settings.put("metric.reporters", "");
        settings.put("security.protocol", saslOver(nodeTls));
        settings.put("sasl.mechanism", NODE_MECHANISM);
        settings.put("sasl.jaas.config", nodeLogin(brokers.secret()));
        nodeTls.map(ReloadedTls::forClient).ifPresent(settings::putAll);
        return settings;
    }

    private static String nodeLogin(String secret) {
        return SCRAM + " username=\"node\" password=\"" + secret + "\";";
    }

    private static String of(String listener, String setting) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + "." + setting;
    }
}
