package meridian.cache.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyspaceTest {
    private static final int KEYS = 20_000;

    private final Keyspace keys = new Keyspace();
    private final Map<String, String> model = new HashMap<>();

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private void change(SeededRandomness random) {
        String key = "key:" + random.nextInt(KEYS);
        if (random.nextInt(3) == 0) {
            assertThat(keys.remove(bytes(key))).isEqualTo(model.remove(key) != null);
        } else {
            String value = key + "=" + "x".repeat(random.nextInt(300));
            keys.put(bytes(key), bytes(value), Keyspace.NEVER, 0);
            model.put(key, value);
        }
    }

    @Test
    @Tag("long")
    void it_agrees_with_a_map_and_gives_memory_back() {
        SeededRandomness random = new SeededRandomness(17);
        for (int i = 0; i < 1_000_000; i++) {
            change(random);
        }
        assertThat(keys.size()).isEqualTo(model.size());
        model.forEach((key, value) ->
                assertThat(text(keys.text(keys.find(bytes(key))).copy())).isEqualTo(value));
        assertThat(keys.bytes()).isLessThan(keys.liveBytes() * 3 / 2 + (3 << 20));
    }

    @Test
    void a_scan_sees_all_stable_keys_during_changes() {
        for (int i = 0; i < 5000; i++) {
            keys.put(bytes("stays:" + i), new byte[1], Keyspace.NEVER, 0);
        }
        SeededRandomness random = new SeededRandomness(4);
        Set<String> seen = new HashSet<>();
        long cursor = 0;
        do {
            cursor = keys.scan(cursor, 10, address -> seen.add(text(keys.key(address))));
            for (int i = 0; i < 50; i++) {
                change(random);
            }
        } while (cursor != 0);
        assertThat(IntStream.range(0, 5000).mapToObj(i -> "stays:" + i)).allMatch(seen::contains);
    }
}
