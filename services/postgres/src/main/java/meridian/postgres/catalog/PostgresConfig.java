package meridian.postgres.catalog;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.base.Address;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The section {@code postgres}. */
public record PostgresConfig(
        boolean enabled,
        PortConfig port,
        List<Path> binaries,
        String user,
        int databasesMax,
        int connectionsMax,
        Duration lagMax,
        Duration failoverTimeout,
        Duration failbackAfter,
        Duration replaceAfter,
        Duration restartTimeout,
        Duration verifyEvery,
        Duration restoreTestEvery,
        List<Integer> outboundPorts,
        List<String> extensions,
        boolean createOnConnect) {
    public static final PortSpec PORTS = new PortSpec("listen", 5432, 2, 2, true);

    public static final Kind<String> EXTENSION =
            Kinds.matching("[a-z][a-z0-9_-]{0,62}", "the name of an extension, such as postgis", "postgis");

    public static PostgresConfig read(Fields fields) {
        return new PostgresConfig(
                Startup.read(
                                fields,
                                "With `never` this node has no ports and no replicas; otherwise it starts with the first database.")
                        != Startup.NEVER,
                new PortConfig(
                        PORTS.read(
                                fields,
                                "The read-write port of all databases; the next port is read-only. Beyond loopback it requires `postgres.tls`."),
                        fields.optionalGroup(
                                "tls",
                                TlsFiles.withAuthorities(
                                        "PEM file with the CAs for client certificates. Clients then need one while access control is off."),
                                "TLS for both ports, which then refuse plaintext.")),
                fields
                        .values(
                                "binaries",
                                Kinds.FILE,
                                "",
                                "The `bin` folders of PostgreSQL, one per major version. Empty: those of the system's packages, and the `PATH`.")
                        .stream()
                        .map(fields.folder()::resolve)
                        .toList(),
                fields.value(
                        "user",
                        Kinds.TEXT,
                        "postgres",
                        "The system user of PostgreSQL if the node runs as root. Otherwise it is the node's."),
                fields.value("databases-max", Kinds.COUNT, "16", "The maximum databases of the cluster."),
                fields.value(
                        "connections-max",
                        Kinds.COUNT,
                        "2000",
                        "The maximum connections of each port. Each database also has its `max_connections`."),
                fields.value("lag-max", Kinds.PERIOD, "10s", "A standby that is further behind serves no clients."),
                fields.value(
                        "failover-timeout",
                        Kinds.PERIOD,
                        "5s",
                        "A primary that is unreachable for this long is replaced. One that is known to have stopped is replaced at once."),
                fields.value(
                        "failback-after",
                        Kinds.PERIOD,
                        "1m",
                        "The primary returns to its home region when a standby there has kept up for this long. The time doubles, up to six times, while it does not stay there."),
                fields.value(
                        "replace-after",
                        Kinds.PERIOD,
                        "10m",
                        "The replicas of a node that a majority has not reached for this long are recreated on other nodes."),
                fields.value(
                        "restart-timeout",
                        Kinds.DURATION,
                        "1m",
                        "How long a database waits for its primary after an orderly stop of that node, if a failover could lose logical replication slots. It accepts no writes meanwhile."),
                fields.value(
                        "verify-every",
                        Kinds.DURATION,
                        "24h",
                        "How often each replica reads all its pages, besides after the start of its node. `0s` turns the scheduled checks off."),
                fields.value(
                        "restore-test-every",
                        Kinds.DURATION,
                        "24h",
                        "How often the newest backup of each database is restored into a scratch server on the primary's node. `0s` turns that off."),
                fields.values(
                        "outbound-ports",
                        Kinds.number("a port", 1, 65_535),
                        "5432",
                        "The TCP ports to which a database may connect, for foreign tables and subscriptions."),
                fields.values(
                        "extensions",
                        EXTENSION,
                        "postgis, vector",
                        "The extensions that a database's admins may have created, although PostgreSQL reserves them for superusers."),
                fields.value(
                        "create-on-connect",
                        Kinds.YES_OR_NO,
                        "false",
                        "Create a database when an admin's client first names it, as `meridian dev` does."));
    }

    public PortConfig readOnlyPort() {
        return new PortConfig(new Address(port.listen().host(), port.listen().port() + 1), port.tls());
    }
}
