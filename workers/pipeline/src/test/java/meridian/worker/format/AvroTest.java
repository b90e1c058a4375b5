package meridian.worker.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import meridian.pipeline.Format;
import meridian.worker.common.PipelineException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AvroTest {
    private static final String STATE = "{'type': 'enum', 'name': 'State', 'symbols': ['NEW', 'PAID']}";

    @AutoClose
    private final FakeRegistry registry = new FakeRegistry(Format.AVRO);

    private static String record(String type) {
        return "{'type': 'record', 'name': 'Order', 'fields': [{'name': 'a', 'type': " + type + "}]}";
    }

    /** Has the library encode a value, which is given in Avro's own JSON. */
    private static byte[] message(int id, String type, String value) throws IOException {
        Schema schema = new Schema.Parser().parse(record(type).replace('\'', '"'));
        Object datum = new GenericDatumReader<>(schema)
                .read(null, DecoderFactory.get().jsonDecoder(schema, ("{'a':" + value + "}").replace('\'', '"')));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema).write(datum, EncoderFactory.get().directBinaryEncoder(out, null));
        return FakeRegistry.framed(id, out.toByteArray());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'boolean' | true | boolean | true
        'long' | -5 | int | -5
        'float' | 1.5 | float | 1.5
        'double' | 0.1 | double | 0.1
        'bytes' | 'abc' | bytes | 'YWJj'
        ['null','int'] | null | int | null
        ['null','int','string'] | {'string':'é'} | string | 'é'
        {'type':'enum','name':'E','symbols':['A','B']} | 'B' | string | 'B'
        {'type':'int','logicalType':'date'} | 31 | date | '1970-02-01'
        {'type':'long','logicalType':'timestamp-millis'} | -1 | timestamp(3) | '1969-12-31T23:59:59.999'
        ['null',{'type':'long','logicalType':'local-timestamp-micros'}] | {'long':1} | timestamp(6) | '1970-01-01T00:00:00.000001'
        {'type':'bytes','logicalType':'decimal','precision':4,'scale':2} | 'x' | decimal(38,1) | 1.20
        {'type':'fixed','name':'F','size':1,'logicalType':'decimal','precision':2,'scale':1} | 'ÿ' | decimal(2,1) | -0.1
        {'type':'array','items':['null','int']} | [{'int':1},null] | array<int> | [1,null]
        {'type':'map','values':{'type':'record','name':'R','fields':[{'name':'b','type':'int'}]}} | {'k':{'b':1}} | map<string,row<b int>> | {'k':{'b':1}}
        """)
    void it_reads_and_writes_the_bytes_of_the_library(String type, String value, String column, String json)
            throws Exception {
        byte[] message = message(registry.add("out-value", record(type)), type, value);

        assertThat(registry.read(message)).isEqualTo("{'a':" + json + "}");
        assertThat(registry.write("", "a " + column, "{'a':" + json + "}")).isEqualTo(message);
    }

    @Test
    void a_sink_writes_the_latest_version_with_its_references_and_defaults() throws Exception {
        registry.add("out-value", record("'int'"));
        registry.add("State", STATE);
        registry.add("out-value", record("'int'}, {'name': 'b', 'type': 'State', 'default': 'PAID'"), "State");

        assertThat(registry.read(registry.write("", "a int", "{'a':1}"))).isEqualTo("{'a':1,'b':'PAID'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        ['int','null'] | a bigint | 1 | column a has the type BIGINT, which does not fit int
        'int' | a int, b int | 1 | column b is not in the schema
        'int'},{'name':'b','type':'int' | a int | 1 | requires a column b
        'int' | a int | null | allows no null in a
        {'type':'enum','name':'E','symbols':['A']} | a string | 'B' | has no value B
        {'type':'bytes','logicalType':'decimal','precision':2} | a decimal(2,1) | 1 | does not fit decimal(2,0)
        {'type':'bytes','logicalType':'decimal','precision':2} | a decimal(9,0) | 100 | precision 3
        """)
    void a_sink_says_what_does_not_fit(String type, String columns, String value, String reason) {
        registry.add("out-value", record(type));

        assertThatThrownBy(() -> registry.write("", columns, "{'a':" + value + "}"))
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        7b7d, does not begin with a schema id
        0000000009, has no schema 9
        0000000002, invalid schema
        0000000003, more than 64 levels
        0000000001, truncated
        000000000108, out of range
        0000000001008080808008, a length exceeds the message
        00000000010000008080808008, more than 100000 values
        0000000001000000000000, more bytes than its schema
        """)
    void an_invalid_message_is_rejected(String hex, String reason) {
        registry.add("node", MessageFuzzTest.AVRO);
        registry.add("broken", "{", "broken");
        registry.add("endless", record("'Order'"));

        assertThatThrownBy(() -> registry.read(HexFormat.of().parseHex(hex)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 302, 401, 404, 503})
    void a_failing_registry_rejects_no_message_and_is_not_needed_for_known_schemas(int status) throws IOException {
        byte[] message = message(registry.add("in", record("'int'")), "'int'", "1");
        TopicFormat format = registry.client(Format.AVRO, "");
        registry.failure.set(status);
        assertThatThrownBy(format::check).hasMessageContaining("status " + status);
        assertThatThrownBy(() -> format.toJson(message)).isInstanceOf(PipelineException.class);

        registry.failure.set(0);
        byte[] json = format.toJson(message);
        registry.close();
        assertThat(format.toJson(message)).isEqualTo(json);
        assertThatThrownBy(() -> registry.read(message)).isInstanceOf(PipelineException.class);
    }

    @Test
    void an_unknown_id_is_accepted_once_it_is_registered_for_this_format() throws IOException {
        byte[] message = message(1, "'int'", "1");
        TopicFormat format = registry.client(Format.AVRO, "");
        assertThatThrownBy(() -> format.toJson(message)).isInstanceOf(IOException.class);

        registry.add("in", record("'int'"));
        assertThat(format.toJson(message)).isNotEmpty();
        assertThatThrownBy(() -> registry.client(Format.PROTOBUF, "").toJson(message))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("has the type AVRO");
    }
}
