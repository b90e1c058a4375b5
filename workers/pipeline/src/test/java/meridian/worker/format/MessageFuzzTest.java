package meridian.worker.format;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import meridian.pipeline.Format;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Fuzzer;

/** The first byte of an input selects Avro or Protobuf, and the rest follows the id of a recursive schema. */
class MessageFuzzTest extends FuzzTarget {
    static final String AVRO = """
        {'type': 'record', 'name': 'Node', 'fields': [
          {'name': 'next', 'type': ['null', 'Node']},
          {'name': 'text', 'type': 'string'},
          {'name': 'times', 'type': {'type': 'map', 'values': {'type': 'long', 'logicalType': 'timestamp-millis'}}},
          {'name': 'nulls', 'type': {'type': 'array', 'items': 'null'}},
          {'name': 'price', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 9}}]}
        """;
    static final String PROTOBUF = """
        syntax = 'proto3';
        import 'google/protobuf/timestamp.proto';
        import 'confluent/type/decimal.proto';
        message Node {
          repeated Node next = 1;
          string text = 2;
          map<string, google.protobuf.Timestamp> times = 3;
          repeated uint64 numbers = 4;
          confluent.type.Decimal price = 5;
        }
        """;

    private final Map<Format, TopicFormat> formats = new EnumMap<>(Format.class);

    @Override
    protected void start() {
        Map.of(Format.AVRO, AVRO, Format.PROTOBUF, PROTOBUF).forEach((format, schema) -> {
            FakeRegistry registry = closing(new FakeRegistry(format));
            registry.add("in", schema);
            formats.put(format, registry.client(format, ""));
        });
    }

    @Override
    protected void accept(byte[] input) {
        if (input.length == 0) {
            return;
        }
        try {
            Objects.requireNonNull(formats.get(input[0] == 'A' ? Format.AVRO : Format.PROTOBUF))
                    .toJson(FakeRegistry.framed(1, Arrays.copyOfRange(input, 1, input.length)));
        } catch (IOException _) {
            // The message becomes a dead letter.
        }
    }

    /** Jazzer copies the strings that the code compares. That adds about 1 KiB to each value, and a message may have 100,000. */
    @Override
    protected Allowance allowance(String input) {
        return Fuzzer.isRunning() ? new Allowance(160 << 20, Duration.ofSeconds(2)) : Allowance.USUAL;
    }
}
