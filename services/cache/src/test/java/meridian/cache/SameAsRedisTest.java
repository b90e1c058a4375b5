package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.cache.cli.RespClient;
import meridian.cache.command.Commands;
import meridian.cache.command.RequiredPermission;
import meridian.cache.engine.Args;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.Eviction;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Differential test: long command sequences get the same replies from Redis and from us. */
@Tag("conformance")
class SameAsRedisTest {
    private static final int COMMANDS = Integer.getInteger("meridian.commands", 60_000);

    /** Their elements come in any order. In a transaction there may be some of them. */
    private static final Set<String> UNORDERED = Set.of(
            "smembers",
            "sinter",
            "sunion",
            "sdiff",
            "hgetall",
            "hkeys",
            "hvals",
            "hrandfield",
            "srandmember",
            "spop",
            "hscan",
            "sscan",
            "zscan",
            "zrandmember",
            "keys",
            "exec",
            "geosearch",
            "georadius");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
    private RedisServer redis;

    @SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
    private CacheServer local;

    @BeforeEach
    void start() throws Exception {
        redis = RedisServer.start(folder);
        local = Caches.start(64 << 20, Eviction.NOEVICTION, 1);
    }

    @AfterEach
    void stop() {
        local.close();
        redis.close();
    }

    @Test
    void replies_match_those_of_redis() {
        long seed = Seeds.requested().orElse(1L);
        RandomCommands commands = new RandomCommands(new SeededRandomness(seed));
        List<String> different = new ArrayList<>();
        try (RespClient remote = new RespClient(redis.port());
                RespClient own = new RespClient(local.address().port())) {
            for (int i = 0; i < COMMANDS && different.size() < 40; i++) {
                String[] command = commands.nextTimeless();
                String actual = plain(command[0], own.request(command));
                String expected =
                        isAcceptedOnlyByOldRedis(actual) ? actual : plain(command[0], remote.request(command));
                if (!expected.equals(actual)) {
                    different.add(i + ": " + String.join(" ", command) + "\n    redis: " + expected + "\n    ours:  "
                            + actual);
                }
            }
        }
        assertThat(different.size())
                .as("seed %d%n%s", seed, String.join("\n", different))
                .isZero();
    }

    /** Redis 7.0 lets XSETID go below a deleted entry. It must not get such a command, or the two states would differ from then on. */
    static boolean isAcceptedOnlyByOldRedis(String reply) {
        return reply.contains("smaller than current max_deleted_entry_id");
    }

    /** What the long run can only compare roughly. Each pair of commands is one transaction, in which hardly any time passes. */
    @Test
    void times_to_live_are_those_of_redis_to_the_second() {
        List<String> changes = List.of(
                "setex k 1000 1",
                "psetex k 100000 1",
                "getex k ex 700",
                "getex k persist",
                "expire k 900",
                "expire k 800 nx",
                "expire k 2000 gt",
                "expire k 500 lt",
                "expire k -1",
                "persist k",
                "set k 2",
                "incr k",
                "append k 1",
                "rename k j",
                "copy k j");
        try (CacheServer frozen = Caches.frozen(1);
                RespClient remote = new RespClient(redis.port());
                RespClient own = new RespClient(frozen.address().port())) {
            for (String first : changes) {
                for (String second :
                        changes.stream().filter(each -> !each.equals(first)).toList()) {
                    assertThat(timesToLive(own, first, second))
                            .as("%s, then %s", first, second)
                            .isEqualTo(timesToLive(remote, first, second));
                }
            }
        }
    }

    private static Object timesToLive(RespClient client, String first, String second) {
        List.of("multi", "del j", "set k 1", first, second, "ttl k", "ttl j")
                .forEach(line -> client.request(line.split(" ", -1)));
        return client.request("exec");
    }

    @Test
    void commands_need_at_least_the_permissions_that_redis_requires() {
        RandomCommands commands = new RandomCommands(new SeededRandomness(1));
        CommandTable table = Commands.table();
        List<String[]> all =
                new ArrayList<>(Stream.generate(commands::next).limit(5_000).toList());
        Stream.of(
                        "georadius a 1 2 3 km store b",
                        "georadiusbymember a m 3 km storedist b",
                        "sort a get store store b",
                        "eval_ro x 1 a",
                        "blmove a b left left 0",
                        "brpoplpush a b 0",
                        "blmpop 0 2 a b left",
                        "bzmpop 0 2 a b min",
                        "bzpopmax a b 0",
                        "move a 1",
                        "restore a 0 x",
                        "memory usage a",
                        "xinfo stream a")
                .forEach(line -> all.add(line.split(" ", -1)));
        Set<String> missing = new TreeSet<>();
        try (RespClient remote = new RespClient(redis.port())) {
            for (String[] command : all) {
                String[] question = Stream.concat(Stream.of("command", "getkeysandflags"), Stream.of(command))
                        .toArray(String[]::new);
                if (remote.request(question) instanceof List<?> keys) {
                    var required =
                            RequiredPermission.of(table.find(command[0]).orElseThrow(), Args.of((Object[]) command));
                    keys.stream()
                            .filter(key -> !covers(required, (List<?>) key))
                            .forEach(key -> missing.add(command[0] + " " + ((List<?>) key).get(1)));
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    private static boolean covers(List<RequiredPermission> required, List<?> keyAndFlags) {
        Set<Action> local = required.stream()
                .filter(each -> keyAndFlags.getFirst().equals("$" + each.label()))
                .flatMap(each -> each.action() == Action.READ_WRITE
                        ? Stream.of(Action.READ, Action.WRITE)
                        : Stream.of(each.action()))
                .collect(Collectors.toSet());
        List<?> flags = (List<?>) keyAndFlags.get(1);
        boolean writes = Stream.of("+insert", "+update", "+delete").anyMatch(flags::contains);
        return !local.isEmpty()
                && (!flags.contains("+access") || local.contains(Action.READ))
                && (!writes || local.contains(Action.WRITE));
    }

    /** Errors of the interpreter and its libraries are worded differently, so only their codes are compared. */
    @Test
    void scripts_return_what_they_return_in_redis() throws Exception {
        List<String> scripts = Files.readAllLines(Path.of("src/test/resources/meridian/cache/scripts.lua"));
        try (RespClient remote = new RespClient(redis.port());
                RespClient own = new RespClient(local.address().port())) {
            List.of(remote, own).forEach(client -> client.request("set", "text", "abc"));
            SoftAssertions.assertSoftly(all -> scripts.forEach(
                    script -> all.assertThat(evaluate(own, script)).as(script).isEqualTo(evaluate(remote, script))));
        }
    }

    private static String evaluate(RespClient client, String script) {
        String reply = client.request("eval", script, "0").toString();
        return reply.startsWith("-ERR") && !script.startsWith("error(") ? "-ERR" : reply;
    }

    @Test
    void the_guide_lists_the_unsupported_commands() throws Exception {
        Set<String> missing = new TreeSet<>();
        try (RespClient remote = new RespClient(redis.port())) {
            for (Object each : (List<?>) remote.request("command", "list")) {
                String name = each.toString().substring(1);
                if (!name.contains("|") && Commands.table().find(name).isEmpty()) {
                    missing.add("`" + name + "`");
                }
            }
        }
        assertThat(Files.readAllLines(Path.of("..", "..", "docs", "reference", "cache.md")).stream()
                        .filter(line -> line.startsWith("Not there: ")))
                .containsExactly("Not there: " + String.join(" ", missing) + ".");
    }

    /** Normalizes equivalent replies. */
    static String plain(String command, Object reply) {
        if (reply instanceof List<?> list) {
            List<String> parts = new ArrayList<>(
                    list.stream().map(each -> plain(command, each)).toList());
            if (UNORDERED.contains(command)) {
                parts.sort(null);
            }
            return parts.toString();
        }
        return reply.toString();
    }
}
