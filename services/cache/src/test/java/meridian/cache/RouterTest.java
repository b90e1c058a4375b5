package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.cache.cli.RespClient;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sharding is transparent to clients, except for cross-slot commands. */
@Timeout(60)
class RouterTest {
    private static final int COMMANDS = 20_000;
    private static final int TOGETHER = 50;
    private static final Pattern TAG = Pattern.compile("\\{.}");

    /** What a script reads without naming it is not there. */
    private static final String HIDDEN_KEYS = "'keys'";

    private static final Set<String> SPLIT = Set.of("del", "unlink", "exists", "touch", "mget", "mset");
    private static final Set<String> TRANSACTIONS = Set.of("multi", "exec", "discard", "watch", "unwatch");

    private final CacheServer one = Caches.frozen(1);
    private final CacheServer many = Caches.frozen(7);

    @AfterEach
    void stop() {
        one.close();
        many.close();
    }

    private static List<String> tags(String[] command) {
        return Arrays.stream(command)
                .flatMap(word -> TAG.matcher(word).results().map(MatchResult::group))
                .distinct()
                .toList();
    }

    private static boolean isOneSlots(String[] command) {
        return (tags(command).size() < 2 || SPLIT.contains(command[0]))
                && !TRANSACTIONS.contains(command[0])
                && Arrays.stream(command).noneMatch(word -> word.contains(HIDDEN_KEYS));
    }

    /** Some commands, and now and then a transaction about keys of one slot. */
    private static List<String[]> next(RandomCommands commands, SeededRandomness random) {
        String[] first = commands.next();
        while (!isOneSlots(first)) {
            first = commands.next();
        }
        List<String> tags = tags(first);
        if (random.nextInt(20) != 0 || tags.size() != 1) {
            return List.<String[]>of(first);
        }
        List<String[]> transaction = new ArrayList<>();
        if (random.nextInt(2) == 0) {
            transaction.add(new String[] {"watch", "s" + tags.getFirst()});
        }
        transaction.add(new String[] {"multi"});
        transaction.add(first);
        while (random.nextInt(3) != 0) {
            String[] more = commands.next();
            if (tags(more).equals(tags) && isOneSlots(more)) {
                transaction.add(more);
            }
        }
        transaction.add(new String[] {random.nextInt(5) == 0 ? "discard" : "exec"});
        return List.copyOf(transaction);
    }

    @Test
    void replies_are_those_of_one_shard_and_come_in_order() {
        long seed = Seeds.requested().orElse(3L);
        SeededRandomness random = new SeededRandomness(seed);
        RandomCommands commands = new RandomCommands(random);
        List<String> different = new ArrayList<>();
        try (RespClient single = new RespClient(one.address().port());
                RespClient routed = new RespClient(many.address().port())) {
            for (int i = 0; i < COMMANDS && different.size() < 20; i += TOGETHER) {
                List<String[]> batch = IntStream.range(0, TOGETHER)
                        .boxed()
                        .flatMap(_ -> next(commands, random).stream())
                        .toList();
                batch.forEach(single::send);
                batch.forEach(routed::send);
                for (String[] command : batch) {
                    String expected = SameAsRedisTest.plain(command[0], single.read());
                    String actual = SameAsRedisTest.plain(command[0], routed.read());
                    if (!expected.equals(actual)) {
                        different.add(i + ": " + String.join(" ", command) + "\n    one:  " + expected + "\n    many: "
                                + actual);
                    }
                }
            }
        }
        assertThat(different.size())
                .as("seed %d%n%s", seed, String.join("\n", different))
                .isZero();
    }

    @Test
    void cross_slot_commands_are_refused() {
        try (RespClient client = new RespClient(many.address().port())) {
            assertThat(client.request("sinterstore", "a", "b", "c").toString()).startsWith("-CROSSSLOT");
            assertThat(client.request("sinterstore", "{x}a", "{x}b")).isEqualTo(":0");
            client.request("multi");
            client.request("set", "a", "1");
            assertThat(client.request("set", "b", "1").toString()).startsWith("-CROSSSLOT");
            assertThat(client.request("exec").toString()).startsWith("-EXECABORT");
            assertThat(client.request("eval", "return redis.call('get', 'b')", "1", "a")
                            .toString())
                    .contains("non local key");
        }
    }

    @Test
    void long_values_go_through_as_a_whole() {
        try (RespClient client = new RespClient(many.address().port())) {
            String value = "x".repeat(3 << 20);
            assertThat(client.request("set", "long", value)).isEqualTo("+OK");
            assertThat(client.request("strlen", "long")).isEqualTo(":" + value.length());
        }
    }

    @Test
    void a_slow_reader_gets_all_replies() {
        try (RespClient client = new RespClient(many.address().port())) {
            String value = "x".repeat(1 << 20);
            client.request("set", "a", value);
            int requested = 50;
            for (int i = 0; i < requested; i++) {
                client.send("get", "a");
            }
            // Until nothing more can be sent to it.
            try (RespClient other = new RespClient(many.address().port())) {
                for (int i = 0; i < 2000; i++) {
                    other.request("ping");
                }
            }
            for (int i = 0; i < requested; i++) {
                assertThat(client.read().toString()).hasSize(value.length() + 1);
            }
        }
    }

    @Test
    void a_scan_covers_all_shards() {
        try (RespClient client = new RespClient(many.address().port())) {
            Set<String> keys = IntStream.range(0, 500).mapToObj(i -> "$k" + i).collect(Collectors.toSet());
            keys.forEach(key -> client.request("set", key.substring(1), "v"));
            List<Object> found = new ArrayList<>();
            String cursor = "0";
            do {
                List<?> step = (List<?>) client.request("scan", cursor, "count", "20");
                cursor = step.getFirst().toString().substring(1);
                found.addAll((List<?>) step.getLast());
            } while (!cursor.equals("0"));
            assertThat(Set.copyOf(found)).isEqualTo(keys);
            assertThat(client.request("dbsize")).isEqualTo(":500");
            assertThat(((List<?>) client.request("keys", "*"))).hasSize(500);
        }
    }

    @Test
    void messages_and_keyspace_notifications_come_from_all_shards() {
        try (RespClient client = new RespClient(many.address().port());
                RespClient listener = new RespClient(many.address().port());
                RespClient near = new RespClient(many.address().port())) {
            client.request("config", "set", "notify-keyspace-events", "E$");
            listener.send("subscribe", "news", "__keyevent@0__:set");
            assertThat(listener.read()).isEqualTo(List.of("$subscribe", "$news", ":1"));
            assertThat(listener.read()).isEqualTo(List.of("$subscribe", "$__keyevent@0__:set", ":2"));
            assertThat(listener.request("get", "a").toString()).startsWith("-ERR Can't execute 'get'");
            for (String key : List.of("a", "b", "c", "d")) {
                client.request("set", key, "1");
                assertThat(listener.read()).isEqualTo(List.of("$message", "$__keyevent@0__:set", "$" + key));
            }
            assertThat(client.request("publish", "news", "hello")).isEqualTo(":1");
            assertThat(listener.read()).isEqualTo(List.of("$message", "$news", "$hello"));

            near.request("hello", "3");
            assertThat(near.request("client", "tracking", "on")).isEqualTo("+OK");
            for (String key : List.of("a", "b", "c")) {
                near.request("get", key);
                client.request("set", key, "2");
                assertThat(near.read()).isEqualTo(List.of("$invalidate", List.of("$" + key)));
            }
        }
    }
}
