package meridian.flow;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * The section {@code flow}.
 *
 * @param clusters the client settings of external Flink clusters, by name
 */
public record FlowConfig(
        Startup startup,
        PortConfig port,
        Optional<Path> workers,
        int workersMax,
        long workerMemory,
        Duration transactionTimeout,
        Optional<Path> authorities,
        boolean publicNames,
        Map<String, Map<String, String>> clusters) {
    static final PortSpec PORT = PortSpec.of(8700, false);

    static FlowConfig read(Fields fields) {
        return new FlowConfig(
                Startup.read(fields, "With `never` this node accepts no webhooks and runs no pipelines."),
                new PortConfig(
                        PORT.read(fields, "Where webhooks are received. Beyond loopback it requires `flow.tls`."),
                        fields.optionalGroup(
                                "tls",
                                tls -> TlsFiles.read(tls, Optional.empty()),
                                "TLS for webhooks, without client certificates.")),
                fields.optional(
                                "workers",
                                Kinds.FILE,
                                "The folder of the workers' package. Default: `workers` in the installation.")
                        .map(fields.folder()::resolve),
                fields.value(
                        "workers-max",
                        Kinds.COUNT_OR_NONE,
                        "4",
                        "How many pipelines this node runs. Each is a process."),
                fields.value(
                        "worker-memory",
                        Kinds.BYTES,
                        "1GiB",
                        "The maximum heap of a worker. RocksDB gets half as much besides."),
                fields.value(
                        "transaction-timeout",
                        Kinds.PERIOD,
                        "7d",
                        "A pipeline that was down for nine tenths of this time cannot resume. At most Kafka's `transaction.max.timeout.ms`, and the same on all nodes."),
                fields.optional(
                                "authorities",
                                Kinds.FILE,
                                "The CAs of `kafka.tls` and `files.tls`, for workers. Default: `peer.tls.authorities`.")
                        .map(fields.folder()::resolve),
                fields.value(
                        "public-names",
                        Kinds.YES_OR_NO,
                        "false",
                        "Whether `/metrics`, which needs no login, names pipelines while access control is on. Otherwise it has their ids."),
                fields.named(
                        "clusters",
                        FlowConfig::readCluster,
                        "External Flink session clusters, for `flow run --cluster`. The same on all nodes."));
    }

    private static Map<String, String> readCluster(Fields fields) {
        Address address = fields.required(
                "address",
                Kinds.ADDRESS,
                "The REST port of an external Flink session cluster, for `flow run --cluster NAME`.");
        Map<String, String> settings =
                new HashMap<>(Map.of("rest.address", address.host(), "rest.port", Integer.toString(address.port())));
        settings.putAll(fields.namedValues("settings", Kinds.TEXT, "Settings of Flink's REST client."));
        return settings;
    }

    /** Whether Kafka has aborted a transaction of this age, or soon will. */
    boolean mayHaveTimedOut(long ageMillis) {
        return ageMillis > transactionTimeout.toMillis() / 10 * 9;
    }
}
