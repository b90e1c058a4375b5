package meridian.telemetry.spec;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.component.PortSpec;
import meridian.component.Startup;
import meridian.server.HttpEndpoint;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The section {@code telemetry} of a node. */
public record TelemetryConfig(
        Startup startup,
        PortConfig port,
        int connectionsMax,
        int requestMax,
        long bufferMemory,
        long spoolSize,
        Duration flushInterval,
        Duration retention,
        long quota,
        long sizeMax,
        int seriesMax,
        int gatewaySpansMax,
        long workerMemory,
        long cacheSize,
        Duration alertInterval,
        Map<String, Receiver> receivers,
        Optional<Forward> forward) {

    public static final PortSpec PORTS = new PortSpec("listen", 4317, 2, 2, true);

    public enum Format {
        WEBHOOK,
        ALERTMANAGER
    }

    public record Receiver(HttpEndpoint endpoint, Format format) {}

    public record Forward(HttpEndpoint endpoint, Optional<Path> headersFile) {}

    public static TelemetryConfig read(Fields fields) {
        return new TelemetryConfig(
                Startup.read(
                        fields,
                        "Each node starts its own worker. With `never` this node has no ports, and records nothing."),
                new PortConfig(
                        PORTS.read(
                                fields,
                                "Where OTLP/gRPC clients connect; the next port is for OTLP/HTTP. Beyond loopback it requires `telemetry.tls`."),
                        fields.optionalGroup(
                                "tls",
                                TlsFiles.withAuthorities(
                                        "PEM file with the CAs for client certificates. Clients then need one while access control is off."),
                                "TLS for both ports.")),
                fields.value("connections-max", Kinds.COUNT, "512", "The connections of each port."),
                fields.value(
                        "request-max",
                        Kinds.SIZE,
                        "4MiB",
                        "The size of a request as it is sent. Decompressed it may have 16 MiB."),
                fields.value(
                        "buffer-memory",
                        Kinds.MEMORY,
                        "5%",
                        "Memory for the requests that are not on the disk yet. One application gets half of it."),
                fields.value(
                        "spool-size",
                        Kinds.BYTES,
                        "512MiB",
                        "Disk space for what is acknowledged but not in the bucket yet, and as much again for forwarding. One application gets a quarter of it."),
                fields.value(
                        "flush-interval",
                        Kinds.PERIOD,
                        "2s",
                        "The pause between two writes of an application's new data to the bucket."),
                fields.value(
                        "retention",
                        Kinds.PERIOD,
                        "7d",
                        "How long data is kept, unless its application has another time."),
                fields.value(
                        "quota",
                        Kinds.BYTES,
                        "2GiB",
                        "The size at which an application's oldest data is deleted, unless it has another quota."),
                fields.value(
                        "size-max",
                        Kinds.BYTES,
                        "20GiB",
                        "The size of all applications' data, without replicas. Beyond it the largest lose their oldest data."),
                fields.value(
                        "series-max",
                        Kinds.COUNT,
                        "50000",
                        "The active metric series of an application at this node. One metric gets a fifth of them."),
                fields.value(
                        "gateway-spans-max",
                        Kinds.COUNT_OR_NONE,
                        "200",
                        "How many requests per second to a service this node's gateway records. Further ones are only counted. With 0 it records nothing."),
                fields.value(
                        "worker-memory",
                        Kinds.BYTES,
                        "2GiB",
                        "The resident memory at which the worker is killed. It is a process from the package in `flow.workers`."),
                fields.value(
                        "cache-size",
                        Kinds.BYTES,
                        "4GiB",
                        "Disk space for copies of the files that are searched or merged."),
                fields.value("alert-interval", Kinds.PERIOD, "15s", "How often alerts are evaluated."),
                fields.named(
                        "receivers",
                        each -> new Receiver(
                                HttpEndpoint.read(each),
                                each.value("format", Kind.oneOf(Format.class), "webhook", "What is at the URL.")),
                        "Where applications may send alerts, by name; the same on all nodes."),
                fields.optionalGroup(
                        "forward",
                        each -> new Forward(
                                HttpEndpoint.read(each),
                                each.optional(
                                                "headers-file",
                                                Kinds.FILE,
                                                "A file with a line `NAME: VALUE` for each further header, such as an API key.")
                                        .map(each.folder()::resolve)),
                        "An OTLP/HTTP endpoint that gets a copy of everything."));
    }

    /** Returns the address of OTLP/HTTP, given that of OTLP/gRPC. */
    public static Address httpAddress(Address grpc) {
        return new Address(grpc.host(), grpc.port() == 0 ? 0 : grpc.port() + 1);
    }
}
