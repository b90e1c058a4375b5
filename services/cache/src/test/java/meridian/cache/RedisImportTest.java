package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.cache.cli.RespClient;
import meridian.cache.data.Collection;
import meridian.cache.data.ValueCodec;
import meridian.cache.rdb.RedisDump;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the {@code redis-server} on the path. {@code .ci/nightly importing} runs it with several versions. */
@Tag("conformance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RedisImportTest {
    /** Each type in its compact and its general encoding, with integers and lengths at the limits of theirs. */
    private static final String FILL = """
            local values = {'', 'a', '0', '12', '13', '-1', '127', '128', '-4096', '4096', '-32769', '8388608', '-2147483649', '9223372036854775807', '\\0\\255'}
            for _, size in ipairs({'small', 'large'}) do
              if size == 'large' then
                for _, length in ipairs({63, 64, 125, 126, 254, 4095, 4096, 16377, 16378, 16379, 70000}) do table.insert(values, string.rep('x', length)) end
                for i = 1, 600 do table.insert(values, 'value ' .. i) end
              end
              for i, value in ipairs(values) do
                if i < 30 then redis.call('set', 'string' .. i, value) end
                redis.call('rpush', 'list' .. size, value)
                redis.call('sadd', 'set' .. size, value)
                redis.call('hset', 'hash' .. size, value, i)
                redis.call('hset', 'expiring' .. size, value, i)
                redis.call('zadd', 'zset' .. size, i == 1 and '-inf' or i / 4, value)
                redis.call('xadd', 'stream' .. size, i .. '-' .. (7 - i % 5), i % 3 == 0 and 'other' or 'field', value)
              end
              redis.pcall('hpexpireat', 'expiring' .. size, 4000000000000, 'fields', 1, 'a')
              redis.pcall('hpexpireat', 'expiring' .. size, 4000000000123, 'fields', 1, '0')
              redis.call('xdel', 'stream' .. size, '2-5')
            end
            for i, number in ipairs({'-5', '70000', '-5000000000'}) do redis.call('sadd', 'integers' .. i, 1, number) end
            redis.call('pfadd', 'visitors', 'a', 'b', 'c')
            """;

    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("memory: 128MiB", "local");

    @AutoClose
    private final RedisServer server;

    @AutoClose
    private final RespClient redis;

    @AutoClose
    private final RespClient cache = nodes.client(0);

    RedisImportTest(@TempDir Path folder) throws IOException, InterruptedException {
        server = RedisServer.start(folder);
        redis = new RespClient(server.port());
        assertThat(redis.request("eval", FILL, "0")).isEqualTo(RespClient.NOTHING);
        Stream.of(
                        "xgroup create streamsmall g 0",
                        "xgroup create streamsmall h 0",
                        "xreadgroup group g anna count 3 streams streamsmall >",
                        "xreadgroup group h bob count 2 streams streamsmall >",
                        "xack streamsmall g 1-6",
                        "select 3",
                        "set elsewhere v ex 5000",
                        "select 0",
                        "config set requirepass secret")
                .forEach(line ->
                        assertThat(redis.request(line.split(" ")).toString()).doesNotStartWith("-"));
        nodes.commands().done("cache import redis://:secret@127.0.0.1:" + server.port());
    }

    private List<String> keys() {
        return ((List<?>) redis.request("keys", "*"))
                .stream().map(key -> key.toString().substring(1)).sorted().toList();
    }

    private static Object content(RespClient client, String key) {
        return switch (client.request("type", key).toString()) {
            case "+list" -> client.request("lrange", key, "0", "-1");
            case "+set" -> Set.copyOf((List<?>) client.request("smembers", key));
            case "+hash" ->
                ((List<?>) client.request("hgetall", key))
                        .stream().gather(Gatherers.windowFixed(2)).collect(Collectors.toSet());
            case "+zset" -> client.request("zrange", key, "0", "-1", "withscores");
            case "+stream" -> client.request("xrange", key, "-", "+");
            default -> client.request("get", key);
        };
    }

    @Test
    void all_values_are_equal() {
        assertThat(keys())
                .hasSizeGreaterThan(40)
                .filteredOn(key -> !content(cache, key).equals(content(redis, key)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "xpending streamsmall g",
                "xpending streamsmall h",
                "xreadgroup group g anna count 1 streams streamsmall >",
                "ttl string1",
                "hpexpiretime expiringsmall fields 3 a 0 12",
                "hpexpiretime expiringlarge fields 3 a 0 12",
                "pfcount visitors absent"
            })
    void the_replies_are_equal(String line) {
        Object expected = redis.request(line.split(" "));

        // Before 7.4 no field expires.
        assertThat(cache.request(line.split(" ")))
                .isEqualTo(expected.toString().startsWith("-ERR unknown") ? List.of(":-1", ":-1", ":-1") : expected);
    }

    @Test
    void a_key_keeps_its_database_and_its_ttl() {
        try (RespClient other = nodes.client(0)) {
            other.request("select", "3");
            assertThat(other.request("ttl", "elsewhere")).asString().matches(":(4\\d{3}|5000)");
        }
    }

    @Test
    void a_wrong_password_is_reported() {
        assertThat(nodes.commands().fails("cache import redis://:wrong@127.0.0.1:" + server.port()))
                .contains("The source refused: WRONGPASS");
    }

    @Test
    void a_server_of_another_protocol_is_reported() {
        assertThat(nodes.commands()
                        .fails("cache import redis://127.0.0.1:"
                                + nodes.cluster().port(0, "metrics")))
                .contains("not a Redis server");
    }

    private byte[] dump(String key) {
        return redis.request("dump", key).toString().substring(1).getBytes(StandardCharsets.ISO_8859_1);
    }

    @Test
    void a_damaged_dump_fails_its_checksum() {
        byte[] dump = dump("listsmall");
        dump[dump.length / 2]++;

        assertThat(cache.request("restore", "damaged", "0", new String(dump, StandardCharsets.ISO_8859_1)))
                .asString()
                .contains("checksum are wrong");
    }

    @Test
    void a_forged_dump_is_decoded_or_refused() {
        Random random = new Random(1);
        ValueCodec.Target ignored = new ValueCodec.Target() {
            @Override
            public void text(byte[] text) {}

            @Override
            public void collection(Collection collection) {}
        };
        keys().stream()
                .map(this::dump)
                .forEach(original -> IntStream.range(0, 300).forEach(_ -> {
                    byte[] forged = original.clone();
                    forged[random.nextInt(forged.length)] = (byte) random.nextInt();
                    assertThat(Stream.ofNullable(Assertions.catchThrowable(() -> RedisDump.read(forged, ignored))))
                            .hasOnlyElementsOfType(ByteReader.Malformed.class);
                }));
    }

    @Test
    void a_small_dump_of_a_huge_value_is_refused() {
        redis.request("setrange", "huge", Integer.toString(100 << 20), "x");
        try {
            assertThat(nodes.commands().fails("cache import --match huge redis://:secret@127.0.0.1:" + server.port()))
                    .contains("huge: ERR Bad data format", "the value takes more");
        } finally {
            redis.request("del", "huge");
        }
    }
}
