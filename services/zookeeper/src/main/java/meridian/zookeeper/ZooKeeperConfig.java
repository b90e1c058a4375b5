package meridian.zookeeper;

import java.time.Duration;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code zookeeper}. */
public record ZooKeeperConfig(
        Startup startup, PortConfig port, long memory, int connectionsMax, Duration replaceAfter) {
    public static final PortSpec PORTS = new PortSpec("listen", 2181, 3, 1, false);

    static ZooKeeperConfig read(Fields fields) {
        return new ZooKeeperConfig(
                Startup.read(fields, "With `never` this node has no server."),
                new PortConfig(
                        PORTS.read(
                                fields,
                                "Where ZooKeeper clients connect; the next two ports are for other servers. Beyond loopback it requires `zookeeper.tls`."),
                        fields.optionalGroup(
                                "tls",
                                TlsFiles.withAuthorities(
                                        "PEM file with the CAs for client certificates. Clients then need one while access control is off."),
                                "TLS for clients.")),
                fields.value(
                        "memory",
                        Kinds.BYTES,
                        "512MiB",
                        "The heap of the server's process; the same on all nodes. Znodes may fill a quarter of it."),
                fields.value("connections-max", Kinds.COUNT, "10000", "The maximum client connections."),
                fields.value(
                        "replace-after",
                        Kinds.PERIOD,
                        "10m",
                        "A voter that a majority has not reached for this long is replaced by an observer."));
    }
}
