package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Features whose replies depend on other clients or on time, so that {@link SameAsRedisTest} cannot compare them. */
@Timeout(60)
class ServerFeaturesTest {
    @AutoClose
    private final CacheServer server = Caches.frozen(1);

    @AutoClose
    private final RespClient client = new RespClient(server.address().port());

    @AutoClose
    private final RespClient other = new RespClient(server.address().port());

    private String run(String line) {
        return client.request(line.split(" ", -1)).toString();
    }

    private void block(String line) {
        other.send(line.split(" ", -1));
        await(true, () -> run("info clients").contains("blocked_clients:1"));
    }

    @ParameterizedTest
    @CsvSource({"flushdb, -NOGROUP", "del x, -NOGROUP", "xgroup destroy x g, -NOGROUP", "set x 1, -WRONGTYPE"})
    void a_blocked_consumer_learns_that_its_group_is_gone(String command, String error) {
        run("xgroup create x g $ mkstream");
        block("xreadgroup group g c block 0 streams x >");
        run(command);
        assertThat(other.read()).asString().startsWith(error);
    }

    @Test
    void a_blocked_move_onto_another_type_fails_and_takes_nothing() {
        run("set to text");
        block("brpoplpush from to 0");
        run("rpush from a");
        assertThat(other.read()).asString().startsWith("-WRONGTYPE");
        assertThat(run("llen from")).isEqualTo(":1");
    }

    @Test
    void a_blocked_pop_ignores_a_value_of_another_type() {
        block("blpop list 0");
        List.of("set list text", "del list", "rpush list a").forEach(this::run);
        assertThat(other.read()).isEqualTo(List.of("$list", "$a"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
  redis.error_reply('RATE_LIMITED x') | -RATE_LIMITED x
  redis.error_reply('-My error')      | -My error
  redis.error_reply('failed')         | -ERR failed
  bit.tohex(65535, -2147483648)       | $0000FFFF
  """)
    void a_script_replies_as_in_redis(String value, String reply) {
        assertThat(client.request("eval", "return " + value, "0")).isEqualTo(reply);
    }

    /** Redis refuses this since version 7.2. */
    @Test
    void the_id_of_a_deleted_entry_is_never_used_again() {
        List.of("xadd x 1-0 a b", "xadd x 2-0 a b", "xdel x 2-0").forEach(this::run);
        assertThat(run("xsetid x 1-5")).contains("max_deleted_entry_id");
    }

    @Test
    void a_broadcast_has_one_message_for_each_prefix() {
        other.request("hello", "3");
        other.request("client", "tracking", "on", "bcast", "prefix", "a", "prefix", "b");
        run("mset a1 1 b1 1 a2 1 c1 1");
        assertThat(List.of(other.read(), other.read()))
                .asString()
                .isEqualTo("[[$invalidate, [$a1, $a2]], [$invalidate, [$b1]]]");
    }

    @Test
    void a_key_that_was_read_before_the_switch_to_broadcasts_is_not_reported() {
        other.request("hello", "3");
        other.request("client", "tracking", "on");
        other.request("get", "old");
        other.request("client", "tracking", "off");
        other.request("client", "tracking", "on", "bcast", "prefix", "a");
        run("mset old 1 a1 1");
        assertThat(other.read()).asString().isEqualTo("[$invalidate, [$a1]]");
    }

    @Test
    void a_further_command_adds_its_prefixes_unless_they_overlap() {
        other.request("hello", "3");
        other.request("client", "tracking", "on", "bcast", "prefix", "a");
        other.request("client", "tracking", "on", "bcast", "prefix", "b");

        assertThat(other.request("client", "tracking", "on", "bcast", "prefix", "ab"))
                .asString()
                .contains("Prefix 'ab' overlaps with the prefix 'a'");
        assertThat(other.request("client", "tracking", "on")).asString().contains("can't switch BCAST");
        run("mset a1 1 b1 1");
        assertThat(List.of(other.read(), other.read()))
                .asString()
                .isEqualTo("[[$invalidate, [$a1]], [$invalidate, [$b1]]]");
    }

    @Test
    void monitoring_tools_get_the_last_save_and_the_memory() {
        run("set k v");
        assertThat(run("lastsave"))
                .isEqualTo(":"
                        + ((List<?>) client.request("time"))
                                .getFirst()
                                .toString()
                                .substring(1));
        assertThat(run("memory stats")).contains("$keys.count, :1");
    }

    /** The estimates are those of Redis. The encoding changes between the second and the third row. */
    @ParameterizedTest
    @CsvSource({"1, 1, 19", "1020, 1022, 2989", "1040, 1042, 12304", "5000, 4985, 12304"})
    void a_hyperloglog_is_the_same_whether_it_is_merged_or_added_to(int count, int estimate, int length) {
        for (int element = 1; element <= count; element++) {
            run("pfadd all " + element);
            run("pfadd part" + element % 2 + " " + element);
        }
        assertThat(run("pfcount part0 absent part1")).isEqualTo(":" + estimate);
        run("pfmerge part0 part1");

        assertThat(run("pfcount all")).isEqualTo(":" + estimate);
        assertThat(run("strlen all")).isEqualTo(":" + length);
        assertThat(run("get part0")).isEqualTo(run("get all"));
        assertThat(run("pfadd all " + count)).isEqualTo(":0");
    }

    @Test
    void a_damaged_hyperloglog_is_an_error() {
        run("pfadd p a");
        client.request("setrange", "p", "18", "\u00ff");
        assertThat(run("pfcount p")).startsWith("-INVALIDOBJ");
    }

    @Test
    void the_slow_log_keeps_the_newest_commands_without_passwords() {
        run("config set slowlog-log-slower-than 0 slowlog-max-len 2");
        run("auth secret");
        run("set k " + "v".repeat(130));
        assertThat(run("slowlog get"))
                .contains("$set, $k, $vvv", "v... (2 more bytes)", "$auth, $(redacted)")
                .doesNotContain("config");
        run("acl setuser anna >secret");
        run("config set requirepass secret");
        assertThat(run("slowlog get")).contains("$acl, $(redacted)", "$config, $(redacted)");
    }

    @Test
    void command_statistics_count_calls_and_errors() {
        List.of("set k v", "incr k", "incr").forEach(this::run);
        assertThat(run("info commandstats")).containsPattern("cmdstat_incr:calls=1,.*rejected_calls=1,failed_calls=1");
        assertThat(run("info")).doesNotContain("cmdstat");
    }

    @Test
    void a_monitor_gets_commands_of_clients_and_scripts() {
        assertThat(other.request("monitor")).isEqualTo("+OK");
        client.request("set", "k", "a\"\n\u00ff");
        run("eval return(redis.call('get','k')) 0");
        assertThat(other.read())
                .asString()
                .matches("\\+\\d+\\.\\d{6} \\[0 127.*")
                .endsWith("] \"set\" \"k\" \"a\\\"\\n\\xff\"");
        assertThat(other.read()).asString().contains("\"eval\"");
        assertThat(other.read()).asString().endsWith("[0 lua] \"get\" \"k\"");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void replies_can_be_turned_off_or_skipped(int shards) {
        try (CacheServer sharded = Caches.frozen(shards);
                RespClient quiet = new RespClient(sharded.address().port())) {
            List.of(
                            "client reply off",
                            "incr n",
                            "blpop none 0.01",
                            "nonsense",
                            "client reply on",
                            "client reply skip",
                            "incr n",
                            "incr n")
                    .forEach(line -> quiet.send(line.split(" ", -1)));
            assertThat(List.of(quiet.read(), quiet.read())).containsExactly("+OK", ":3");
        }
    }

    @Test
    void a_tracking_client_learns_that_its_redirect_target_is_gone() {
        String id = other.request("client", "id").toString().substring(1);
        List.of("hello 3", "client tracking on redirect " + id, "get k", "client kill id " + id)
                .forEach(this::run);
        await(true, () -> run("client trackinginfo").contains("broken_redirect"));
        assertThat(run("set k v")).isEqualTo("+OK");
        assertThat(client.read()).isEqualTo(List.of("$tracking-redir-broken", ":" + id));
    }

    @Test
    void fields_are_set_with_an_expiry_and_a_condition() {
        assertThat(run("hsetex h fnx ex 100 fields 2 a 1 b 2")).isEqualTo(":1");
        assertThat(run("hsetex h fnx fields 2 b 3 c 3")).isEqualTo(":0");
        assertThat(run("hsetex h fxx keepttl fields 1 a 4")).isEqualTo(":1");
        assertThat(run("hsetex h fields 1 b 5")).isEqualTo(":1");
        assertThat(run("httl h fields 3 a b c")).isEqualTo("[:100, :-1, :-2]");
    }

    @Test
    void fields_are_read_while_their_expiry_changes_or_they_are_deleted() {
        run("hset h a 1 b 2 c 3");
        assertThat(run("hgetex h ex 50 fields 3 a b none")).isEqualTo("[$1, $2, nil]");
        assertThat(run("hgetex h persist fields 1 a")).isEqualTo("[$1]");
        assertThat(run("hgetex h exat 1 fields 1 c")).isEqualTo("[$3]");
        assertThat(run("httl h fields 3 a b c")).isEqualTo("[:-1, :50, :-2]");
        assertThat(run("hgetdel h fields 3 a b a")).isEqualTo("[$1, $2, nil]");
        assertThat(run("exists h")).isEqualTo(":0");
    }

    @Test
    void functions_are_dumped_and_restored() {
        client.request("function", "load", "#!lua name=lib\nredis.register_function('one', function() return 1 end)");
        String dump = run("function dump").substring(1);
        run("function flush");
        assertThat(client.request("function", "restore", dump)).isEqualTo("+OK");
        assertThat(run("fcall one 0")).isEqualTo(":1");
        assertThat(client.request("function", "restore", dump)).asString().contains("already exists");
    }

    @Test
    void a_library_that_never_finishes_loading_is_aborted() {
        assertThat(client.request("function", "load", "#!lua name=lib\nwhile true do end"))
                .asString()
                .startsWith("-ERR Script aborted");
    }

    @Test
    void select_in_a_script_does_not_change_the_database_of_its_caller() {
        try (CacheServer own = Caches.frozen(1);
                RespClient caller = new RespClient(own.address().port())) {
            assertThat(caller.request("eval", "redis.call('select', 5) return redis.call('incr', 'k')", "0"))
                    .isEqualTo(":1");

            assertThat(caller.request("exists", "k")).isEqualTo(":0");
        }
    }
}
