package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import meridian.cache.cli.RespClient;
import meridian.cache.engine.Eviction;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Differential test of errors: each argument of each command is replaced by edge values, or left out. */
@Tag("conformance")
class EdgeValuesTest {
    private static final List<String> VALUES = List.of(
            "",
            "x",
            "0",
            "-1",
            "1.5",
            "01",
            "inf",
            "nan",
            "+",
            "-",
            "4294967296",
            "9223372036854775807",
            "-9223372036854775808",
            "9223372036854775808");

    /** They block, change the connection, return random elements, or report times. */
    private static final Pattern EXCLUDED =
            Pattern.compile("b[lrz].*|multi|exec|discard|watch|select|.*rand.*|spop|.scan|eval|script|ttl|dump|object");

    /** Errors that Redis has added or reworded since 7.0, the version that this test runs. */
    private static final Pattern NEWER_ERRORS =
            Pattern.compile("xread(group)? -ERR Unbalanced|bitcount -ERR|lpos -ERR value is not an integer");

    private static final Pattern LARGE_NUMBER = Pattern.compile("(?<=\\$)-?\\d(\\.\\d+e\\+\\d+|\\d{18})");

    /** The keys of {@link RandomCommands}, each with a few elements. */
    private static final String FILL = """
            redis.call('flushall')
            for _, n in ipairs({'{0}', '{1}', '{2}'}) do
              redis.call('set', 's' .. n, '10') redis.call('rpush', 'l' .. n, 'a', 'bb', '10') redis.call('set', 'b' .. n, 'ab')
              redis.call('hset', 'h' .. n, 'f1', '1', 'f2', 'x') redis.call('sadd', 't' .. n, 'f1', 'f2') redis.call('pfadd', 'p' .. n, 'f1')
              redis.call('zadd', 'z' .. n, 1, 'f1', 2.5, 'f2') redis.call('geoadd', 'g' .. n, 15, 37, 'f1', 13, 38, 'f2')
              redis.call('xadd', 'x' .. n, '1-1', 'f', 'v') redis.call('xadd', 'x' .. n, '2-1', 'f', 'v')
              redis.call('xgroup', 'create', 'x' .. n, 'g1', '0')
              redis.call('xreadgroup', 'group', 'g1', 'c1', 'count', 1, 'streams', 'x' .. n, '>')
            end""";

    @AutoClose
    private final RedisServer redis;

    @AutoClose
    private final CacheServer local = Caches.start(64 << 20, Eviction.NOEVICTION, 1);

    @AutoClose
    private final RespClient theirs;

    @AutoClose
    private final RespClient ours = new RespClient(local.address().port());

    private final List<String> differences = new ArrayList<>();

    EdgeValuesTest(@TempDir Path folder) throws IOException, InterruptedException {
        redis = RedisServer.start(folder);
        theirs = new RespClient(redis.port());
    }

    private void compare(String... command) {
        String actual = normalize(command[0], ours.request(command));
        String expected = SameAsRedisTest.isAcceptedOnlyByOldRedis(actual)
                ? actual
                : normalize(command[0], theirs.request(command));
        if (!expected.equals(actual)
                && !NEWER_ERRORS.matcher(command[0] + " " + actual).lookingAt()) {
            differences.add(List.of(command) + "\n  redis: " + expected + "\n  ours:  " + actual);
        }
    }

    /** Without times, the format of large scores, and the internals of Redis' streams. Redis 7.2 added {@code active-time}. */
    private static String normalize(String command, Object reply) {
        return LARGE_NUMBER
                .matcher(SameAsRedisTest.plain(command, reply))
                .replaceAll(number -> Double.valueOf(number.group()).toString())
                .replaceAll("\\$active-time, :-?\\d+, ", "")
                .replaceAll("(radix-tree-\\w+), :\\d+", "$1")
                .replaceAll(":1\\d{12}\\b", ":TIME");
    }

    @AfterEach
    void noDifferences() {
        assertThat(String.join("\n", differences)).isEmpty();
    }

    @Test
    void edge_values_get_the_replies_of_redis() {
        for (String[] command : new RandomCommands(new SeededRandomness(1)).all()) {
            for (int i = 1; i < command.length && !EXCLUDED.matcher(command[0]).matches(); i++) {
                List<String> changed = new ArrayList<>(List.of(command));
                for (String value : VALUES) {
                    changed.set(i, value);
                    compareOnFilledKeys(changed);
                }
                changed.remove(i);
                compareOnFilledKeys(changed);
            }
        }
    }

    private void compareOnFilledKeys(List<String> command) {
        compare("eval", FILL, "0");
        compare(command.toArray(String[]::new));
        compare("dbsize");
    }

    @Test
    void streams_and_groups_have_the_same_counters() {
        SeededRandomness random = new SeededRandomness(1);
        int last = 0;
        for (int i = 0; i < 20_000 && differences.isEmpty(); i++) {
            String near = Math.max(1, last + 1 - random.nextInt(6)) + "-1";
            last += random.nextInt(2);
            String line = random.pick(List.of(
                    "xadd x " + last + "-1 f v",
                    "xadd x " + last + "-1 f v",
                    "xdel x " + near,
                    "xtrim x maxlen " + random.nextInt(4),
                    "xgroup create x g $ mkstream",
                    "xgroup create x h 0",
                    "xgroup destroy x h",
                    "xgroup setid x g -",
                    "xgroup setid x h " + near,
                    "xgroup setid x g $ entriesread " + random.nextInt(5),
                    "xreadgroup group g c count 1 streams x >",
                    "xreadgroup group h c count 2 streams x >",
                    "xack x g " + near,
                    "xautoclaim x g d 0 - count 2",
                    "xsetid x " + near + " entriesadded " + random.nextInt(9),
                    "xsetid x " + last + "-1 maxdeletedid " + near,
                    random.nextInt(20) == 0 ? "del x" : "xinfo stream x",
                    "xinfo stream x full count 2"));
            if (line.startsWith("xreadgroup") || line.startsWith("xautoclaim")) {
                // Redis 7.0 creates a consumer only when it delivers an entry.
                compare(
                        "xgroup",
                        "createconsumer",
                        "x",
                        line.contains(" h ") ? "h" : "g",
                        line.contains(" d ") ? "d" : "c");
            }
            compare(line.split(" ", -1));
            compare("xinfo", "groups", "x");
        }
    }

    @Test
    void functions_get_the_replies_of_redis() {
        String library = """
                #!lua name=lib
                local function add(keys, args) return redis.call('incrby', keys[1], args[1]) end
                redis.register_function('add', add)""";
        String reader = """
                #!lua name=reader
                redis.register_function{function_name='peek', description='Reads.', flags={'no-writes'},
                  callback=function(keys) return redis.call('get', keys[1]) end}""";
        for (String source : List.of(
                library,
                library,
                library.replace("=lib", "=other"),
                "return 1",
                "#!js name=a\n",
                "#!lua\n",
                "#!lua name=a-b\n",
                "#!lua name=none\n",
                reader)) {
            compare("function", "load", source);
        }
        compare("function", "load", "replace", library);
        List.of(
                        "fcall add 1 n 2",
                        "fcall_ro add 1 n 2",
                        "fcall_ro peek 1 n",
                        "fcall none 0",
                        "fcall add 3 n",
                        "flushall",
                        "fcall add 1 n 1",
                        "function list libraryname r* withcode",
                        "function stats",
                        "function delete lib",
                        "function delete lib",
                        "fcall add 1 n 1",
                        "function flush",
                        "function list")
                .forEach(line -> compare(line.split(" ", -1)));
    }
}
