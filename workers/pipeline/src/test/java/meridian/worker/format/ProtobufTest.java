package meridian.worker.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DoubleValue;
import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UInt32Value;
import com.google.protobuf.Value;
import com.google.type.Date;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import meridian.pipeline.Format;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ProtobufTest {
    @AutoClose
    private final FakeRegistry registry = new FakeRegistry(Format.PROTOBUF);

    private int add(String fields) {
        registry.add("shop/state.proto", "syntax = 'proto3'; package shop; enum State { NEW = 0; PAID = 1; }");
        return registry.add("out-value", """
            syntax = 'proto3';
            package shop;
            import 'confluent/meta.proto';
            import 'confluent/type/decimal.proto';
            import 'google/protobuf/descriptor.proto';
            import 'google/protobuf/timestamp.proto';
            import 'google/protobuf/wrappers.proto';
            import 'google/type/date.proto';
            import 'shop/state.proto';
            message Order { %s }
            message Item { map<string, int32> tags = 1; enum E { A = 0; } message Part { string b = 3; } }
            """.formatted(fields), "shop/state.proto");
    }

    private static byte[] framed(int id, String indexes, Message message) {
        return FakeRegistry.framed(
                id, ByteString.fromHex(indexes).concat(message.toByteString()).toByteArray());
    }

    /** Returns a message that has the other one in field 1. */
    private static Message around(Message message) {
        return BytesValue.of(message.toByteString());
    }

    /** The messages are generated classes with the same encoding as the fields. */
    static Stream<Arguments> values() {
        Message none = Empty.getDefaultInstance();
        Message map = Struct.newBuilder()
                .putFields("k", Value.newBuilder().setStringValue("v").build())
                .build();
        return Stream.of(
                Arguments.of(
                        "string a = 1 [(confluent.field_meta) = {doc: 'x'}];", StringValue.of("é"), "string", "'é'"),
                Arguments.of("int64 a = 1;", none, "int", "0"),
                Arguments.of("optional int32 a = 1;", none, "int", "null"),
                Arguments.of("oneof kind { double a = 1; }", DoubleValue.of(0.1), "double", "0.1"),
                Arguments.of("uint32 a = 1;", UInt32Value.of(-1), "bigint", "4294967295"),
                Arguments.of("bytes a = 1;", StringValue.of("abc"), "bytes", "'YWJj'"),
                Arguments.of("repeated int32 a = 1;", StringValue.of("ab"), "array<int>", "[97,98]"),
                Arguments.of("State a = 1;", Int32Value.of(1), "string", "'PAID'"),
                Arguments.of("map<string, Item.Part> a = 1;", map, "map<string,row<b string>>", "{'k':{'b':'v'}}"),
                Arguments.of(
                        "repeated AEntry a = 1; message AEntry { option map_entry = true; string key = 1; Item.Part value = 2; }",
                        map,
                        "map<string,row<b string>>",
                        "{'k':{'b':'v'}}"),
                Arguments.of("google.protobuf.Int32Value a = 1;", around(Int32Value.of(7)), "int", "7"),
                Arguments.of(
                        ".google.protobuf.Timestamp a = 1;",
                        around(Timestamp.newBuilder()
                                .setSeconds(60)
                                .setNanos(5_000_000)
                                .build()),
                        "timestamp(3)",
                        "'1970-01-01T00:01:00.005'"),
                Arguments.of(
                        "google.type.Date a = 1;",
                        around(Date.newBuilder()
                                .setYear(2026)
                                .setMonth(2)
                                .setDay(3)
                                .build()),
                        "date",
                        "'2026-02-03'"),
                Arguments.of(
                        "confluent.type.Decimal a = 1;",
                        BytesValue.of(ByteString.fromHex("0a017810031802")),
                        "decimal(9,2)",
                        "1.20"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void it_reads_and_writes_the_bytes_of_the_library(String field, Message value, String column, String json)
            throws Exception {
        byte[] message = framed(add(field), "00", value);

        assertThat(registry.read(message)).isEqualTo("{'a':" + json + "}");
        assertThat(registry.write("", "a " + column, "{'a':" + json + "}")).isEqualTo(message);
    }

    @Test
    void indexes_select_a_nested_message() throws Exception {
        byte[] message =
                framed(add(""), "040200", Value.newBuilder().setStringValue("v").build());

        assertThat(registry.read(message)).isEqualTo("{'b':'v'}");
        assertThat(registry.write("Item.Part", "b string", "{'b':'v'}")).isEqualTo(message);
        assertThatThrownBy(() -> registry.write("Other", "b string", "{}")).hasMessageContaining("no message Other");
    }

    @Test
    void an_unknown_field_is_ignored_and_an_unknown_enum_value_is_its_number() throws IOException {
        Message newer = Timestamp.newBuilder().setSeconds(7).setNanos(1).build();

        assertThat(registry.read(framed(add("State a = 1;"), "00", newer))).isEqualTo("{'a':'7'}");
    }

    @Test
    void proto2_has_defaults_and_required_fields() throws IOException {
        int id = registry.add("out-value", "message Old { required int32 a = 1; optional int32 b = 2 [default = 5]; }");

        assertThat(registry.read(framed(id, "00", Int32Value.of(1)))).isEqualTo("{'a':1,'b':5}");
        assertThatThrownBy(() -> registry.write("", "b int", "{}")).hasMessageContaining("requires a column a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        int32 a = 1; | a bigint | {} | column a has the type BIGINT, which does not fit int32
        Item a = 1; | a row<tag int> | {} | column a.tag is not in the schema
        repeated int32 a = 1; | a int | {} | does not fit a repeated field
        uint64 a = 1; | a int | {'a':-1} | a is out of range
        State a = 1; | a string | {'a':'LOST'} | has no value LOST
        oneof kind { int32 a = 1; int32 b = 2; } | a int, b int | {'a':1,'b':2} | several columns of the oneof kind
        """)
    void a_sink_says_what_does_not_fit(String fields, String columns, String row, String reason) {
        add(fields);

        assertThatThrownBy(() -> registry.write("", columns, row)).hasMessageContaining(reason);
    }

    @Test
    void an_invalid_message_is_rejected() {
        int id = registry.add("in", MessageFuzzTest.PROTOBUF);
        Message deep = Stream.iterate(around(StringValue.of("a")), ProtobufTest::around)
                .skip(1000)
                .findFirst()
                .orElseThrow();
        Map.of(
                        "no message with the index 1", "0202",
                        "ended unexpectedly", "00128080808004",
                        "too many digits", "002a090a0107188080808004",
                        "more than 100000 values", "00" + "0a00".repeat(200_000),
                        "more than 64 levels", "00" + HexFormat.of().formatHex(deep.toByteArray()))
                .forEach((reason, hex) -> assertThatThrownBy(() -> registry.read(
                                FakeRegistry.framed(id, HexFormat.of().parseHex(hex))))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining(reason));
    }
}
