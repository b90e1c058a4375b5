package meridian.kafka;

import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.s3.StorageLocation;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * The section {@code kafka}.
 *
 * @param memory the heap of the broker's process, in bytes
 * @param port for clients; the next three are for SASL clients, brokers and controllers
 * @param settings passed to the broker unchanged
 */
public record KafkaComponentConfig(
        Startup startup,
        long memory,
        PortConfig port,
        boolean isPublic,
        Optional<String> advertised,
        Optional<StorageLocation> tieredStorage,
        boolean publicGroupNames,
        long rebalanceRate,
        Map<String, String> settings) {
    static final PortSpec PORTS = new PortSpec("listen", 9092, 4, 2, true);

    public KafkaComponentConfig {
        settings = Map.copyOf(settings);
    }

    static KafkaComponentConfig read(Fields fields) {
        Startup startup = Startup.read(
                fields, "It uses no resources until it starts. The first client must be on a node's machine.");
        long memory = fields.value("memory", Kinds.MEMORY, "100%", "The maximum heap of the broker's process.");
        Address listen = PORTS.read(
                fields,
                "Where Kafka clients connect. The next port is for logins with a password or a token (SASL PLAIN), and the two after that are for inter-broker traffic. Beyond loopback it requires `kafka.tls`.");
        Optional<TlsFiles> tls = fields.optionalGroup(
                "tls",
                TlsFiles.withAuthorities(
                        "PEM file with the CAs for client certificates, which the first port then requires."),
                "TLS for Kafka clients.");
        return new KafkaComponentConfig(
                startup,
                memory,
                new PortConfig(listen, tls),
                fields.value(
                        "public",
                        Kinds.YES_OR_NO,
                        "true",
                        "Whether the ports for clients accept connections from machines that are not members of the cluster."),
                fields.value(
                        "advertised-host",
                        Kinds.TEXT.orNothing(),
                        "",
                        "The host name or address advertised to clients. Empty: that of `kafka.listen`."),
                fields.optionalGroup(
                        "tiered-storage",
                        StorageLocation::read,
                        "Where topics with `remote.storage.enable` keep their old segments. The same place for all nodes."),
                fields.value(
                        "public-group-names",
                        Kinds.YES_OR_NO,
                        "false",
                        "Whether `/metrics`, which needs no login, names consumer groups while access control is on. Otherwise it reports only the maximum lag, as group `*`."),
                fields.value(
                        "rebalance-rate",
                        Kinds.BYTES_OR_NONE,
                        "32MiB",
                        "The bytes per second at which a new broker copies its share of the partitions. It must exceed the rate at which they are written. With 0 they stay where they are."),
                fields.namedValues(
                        "settings",
                        Kinds.TEXT,
                        "Kafka broker settings, such as `log.retention.hours`, as in Kafka's documentation."));
    }
}
