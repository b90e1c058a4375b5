package meridian.telemetry.api;

import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.server.config.Kind;

/**
 * The body of one OTLP export request, which the node has not decoded.
 *
 * @param isJson whether it is OTLP/JSON, rather than protobuf
 */
public record Payload(Signal signal, boolean isJson, boolean isGzipped, long receivedMillis, Bytes body) {

    private static final List<Signal> STORED_ORDER = List.of(Signal.TRACES, Signal.LOGS, Signal.METRICS);

    public enum Signal {
        TRACES,
        LOGS,
        METRICS;

        public String httpPath() {
            return "/v1/" + Kind.written(this);
        }

        public String grpcPath() {
            String service = switch (this) {
                case TRACES -> "trace.v1.Trace";
                case LOGS -> "logs.v1.Logs";
                case METRICS -> "metrics.v1.Metrics";
            };
            return "/opentelemetry.proto.collector." + service + "Service/Export";
        }
    }

    public String contentType() {
        return isJson ? "application/json" : "application/x-protobuf";
    }

    public byte[] encode() {
        return new ByteWriter(body.length() + 2 * Long.BYTES)
                .u8(STORED_ORDER.indexOf(signal))
                .bool(isJson)
                .bool(isGzipped)
                .u64(receivedMillis)
                .bytes(body)
                .toArray();
    }

    public static Payload decode(ByteReader in) {
        return new Payload(STORED_ORDER.get(in.u8()), in.bool(), in.bool(), in.u64(), in.bytes());
    }
}
