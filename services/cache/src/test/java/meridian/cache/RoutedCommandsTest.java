package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import meridian.cache.cli.RespClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that concern several shards, or the connection. The keys a and b are in different shards. */
@Timeout(60)
class RoutedCommandsTest {
    @AutoClose
    private final CacheServer server = Caches.frozen(2);

    @AutoClose
    private final RespClient client = new RespClient(server.address().port());

    /** Returns the reply to the last of the commands, which are separated by semicolons. */
    private String run(String commands) {
        return Stream.of(commands.split("; ", -1))
                .map(command -> client.request(command.split(" ", -1)).toString())
                .toList()
                .getLast();
    }

    @ParameterizedTest
    @ValueSource(strings = {"flushdb", "dbsize", "select 1", "client getname", "subscribe news"})
    void a_transaction_refuses_what_one_shard_cannot_run(String command) {
        assertThat(run("mset a 1 b 2; multi; " + command)).contains("inside MULTI");
        assertThat(run("exec")).startsWith("-EXECABORT");
        assertThat(run("mget a b")).isEqualTo("[$1, $2]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"client kill id 1", "client unblock 1"})
    void commands_that_would_reach_only_one_session_of_a_client_are_refused(String command) {
        assertThat(run(command)).contains("not supported");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mget a b", "multi; pttl {a}other; get a; exec"})
    void client_caching_applies_to_all_keys_of_the_next_command_or_transaction(String read) {
        run("hello 3; client tracking on optin; client caching yes; " + read);
        try (RespClient writer = new RespClient(server.address().port())) {
            writer.request("set", "a", "1");
        }
        assertThat(client.request("get", "a")).isEqualTo(List.of("$invalidate", List.of("$a")));
    }

    @Test
    void mset_without_its_last_value_is_an_error() {
        assertThat(run("mset a 1 b")).startsWith("-ERR wrong number of arguments");
    }
}
