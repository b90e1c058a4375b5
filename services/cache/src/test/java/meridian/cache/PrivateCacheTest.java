package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.access.Caller;
import meridian.base.Bytes;
import meridian.cache.cli.RespClient;
import meridian.component.CacheClient;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Three nodes with access control. The applications shop and staging have private caches, and anna may use the names that begin with k in the shared one. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrivateCacheTest {
    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("memory: 64MiB", "local", "local", "local");

    private final ClusterCommands commands = nodes.commands();
    private String shop = "";
    private String staging = "";

    @BeforeAll
    void declare() throws IOException {
        commands.enableAccessControl("readwrite k --prefix --on cache", "readwrite k --prefix --on channel");
        apply("name: shop\ncache:\n");
        apply("name: staging\ncache: {memory: 1MiB, eviction: noeviction}\n");
        shop = tokenOf("shop");
        staging = tokenOf("staging");
    }

    private Path file(String text) throws IOException {
        return Files.writeString(nodes.cluster().home().resolve("application"), text);
    }

    private String apply(String text) throws IOException {
        return commands.done("apply " + file(text) + " --user root");
    }

    private String tokenOf(String application) {
        return commands.done("env --app " + application + " --output dotenv --user root")
                .replaceFirst("(?s).*REDISCLI_AUTH=(\\S+).*", "$1");
    }

    private RespClient login(int node, String... credentials) {
        nodes.cluster().node(node).access().catchUp().join();
        RespClient client = nodes.client(node);
        Object reply = credentials.length == 1
                ? client.request("auth", credentials[0])
                : client.request("auth", credentials[0], credentials[1]);
        assertThat(reply).isEqualTo("+OK");
        return client;
    }

    @Test
    void each_application_has_its_own_keys_under_any_name_through_every_node() {
        try (RespClient first = login(0, "app-shop", shop);
                RespClient second = login(1, shop);
                RespClient other = login(2, staging);
                RespClient anna = login(2, "anna", "secret")) {
            first.request("set", "key", "production");
            other.request("set", "key", "staging");
            anna.request("set", "key", "shared");

            assertThat(second.request("get", "key")).isEqualTo("$production");
            assertThat(other.request("keys", "ke?")).isEqualTo(List.of("$key"));
            assertThat(other.request("flushall")).isEqualTo("+OK");
            assertThat(second.request("eval", "return redis.call('get', 'key')", "0"))
                    .isEqualTo("$production");
            assertThat(anna.request("get", "key")).isEqualTo("$shared");
            assertThat(second.request("select", "3")).isEqualTo("+OK");
            assertThat(second.request("dbsize")).isEqualTo(":0");
        }
    }

    @Test
    void messages_and_notifications_stay_within_the_application() {
        try (RespClient subscriber = login(0, shop);
                RespClient own = login(1, shop);
                RespClient other = login(1, staging);
                RespClient anna = login(2, "anna", "secret")) {
            own.request("config", "set", "notify-keyspace-events", "El");
            subscriber.request("psubscribe", "*");
            anna.request("subscribe", "kitchen");

            other.request("config", "set", "notify-keyspace-events", "El");
            other.request("publish", "kitchen", "from staging");
            other.request("lpush", "jobs", "1");
            other.request("del", "jobs");
            own.request("publish", "kitchen", "from shop");
            own.request("rpush", "jobs", "1");
            try (RespClient root = login(0, "root", "secret")) {
                root.request("publish", "kitchen", "from root");
            }

            assertThat(subscriber.read()).isEqualTo(List.of("$pmessage", "$*", "$kitchen", "$from shop"));
            assertThat(subscriber.read()).isEqualTo(List.of("$pmessage", "$*", "$__keyevent@0__:rpush", "$jobs"));
            assertThat(anna.read()).isEqualTo(List.of("$message", "$kitchen", "$from root"));
        }
    }

    @Test
    void naming_an_application_without_its_token_gives_no_access_to_its_cache() {
        try (RespClient client = nodes.client(0)) {
            assertThat(client.request("auth", "app-shop", staging)).asString().startsWith("-WRONGPASS");
            assertThat(client.request("get", "key")).asString().startsWith("-NOAUTH");
            assertThat(client.request("auth", staging)).asString().contains("has another cache");
            assertThat(client.request("auth", "anna", "secret")).asString().contains("has another cache");
            assertThat(client.request("psubscribe", "k*")).asString().startsWith("-NOAUTH");
        }
    }

    @Test
    void a_login_after_other_commands_is_refused_rather_than_served_by_the_shared_cache() {
        try (RespClient client = nodes.client(0)) {
            client.request("ping");

            assertThat(client.request("auth", shop)).asString().contains("first command of a new connection");
        }
    }

    @Test
    void a_login_that_arrives_in_pieces_and_with_further_commands_selects_the_cache() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.port(1))) {
            socket.setTcpNoDelay(true);
            byte[] login = RespClient.encode(List.of("auth", "app-shop", shop));
            for (int i = 0; i < login.length - 1; i++) {
                socket.getOutputStream().write(login[i]);
            }
            socket.getOutputStream()
                    .write(Bytes.utf8("\nincr pieces\r\nquit\r\n").array());

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo("+OK\r\n:1\r\n+OK\r\n");
        }
    }

    @Test
    void an_application_cannot_change_the_scripts_and_functions_that_all_share() {
        try (RespClient client = login(0, shop)) {
            assertThat(client.request("script", "load", "return 1")).asString().startsWith("$");
            assertThat(client.request("script", "flush")).asString().startsWith("-NOPERM");
            assertThat(client.request("function", "flush")).asString().startsWith("-NOPERM");
        }
    }

    @Test
    void a_full_cache_refuses_only_the_writes_of_its_own_application() {
        try (RespClient full = login(0, staging);
                RespClient other = login(0, shop)) {
            int written = 0;
            while (written < 100
                    && full.request("set", "large" + written, "x".repeat(100_000))
                            .equals("+OK")) {
                written++;
            }

            assertThat(written).isBetween(8, 12);
            assertThat(other.request("set", "small", "x")).isEqualTo("+OK");
            full.request("flushall");
        }
    }

    @Test
    void memory_that_is_not_left_is_refused() throws IOException {
        assertThat(commands.fails("apply " + file("name: large\ncache: {memory: 40MiB}") + " --user root"))
                .contains("are left for private caches");
    }

    @Test
    void redisson_needs_no_prefix_and_no_grant() throws InterruptedException {
        Config config = new Config().setUsername("app-shop").setPassword(shop);
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + nodes.port(2))
                .setConnectionMinimumIdleSize(1);
        RedissonClient client = Redisson.create(config);
        try {
            for (RLock lock : List.of(
                    client.getLock("plain"),
                    client.getFairLock("fair"),
                    client.getReadWriteLock("both").readLock())) {
                assertThat(lock.tryLock()).isTrue();
                lock.unlock();
                assertThat(lock.isLocked()).isFalse();
            }
            client.<String, String>getMapCache("map").put("a", "1", 1, TimeUnit.MINUTES);
            assertThat(client.<String, String>getMapCache("map").get("a")).isEqualTo("1");
        } finally {
            client.shutdown();
        }
    }

    @Test
    void an_existing_application_keeps_its_keys_and_deleting_its_cache_needs_a_confirmation() throws IOException {
        apply("name: blog\n");
        String token = tokenOf("blog");
        try (RespClient before = login(1, token)) {
            assertThat(before.request("set", "blog:title", "Tea", "ex", "1000")).isEqualTo("+OK");
            assertThat(before.request("set", "title", "Tea")).asString().startsWith("-NOPERM");

            assertThat(apply("name: blog\ncache:\n")).contains("Created cache of \"blog\"");

            assertThatThrownBy(() -> before.request("ping")).isInstanceOf(UncheckedIOException.class);
        }
        try (RespClient after = login(2, token);
                RespClient root = login(0, "root", "secret")) {
            assertThat(after.request("get", "blog:title")).isEqualTo("$Tea");
            assertThat(after.request("ttl", "blog:title")).asString().matches(":\\d{3,4}");
            assertThat(root.request("exists", "blog:title")).isEqualTo(":0");

            apply("name: blog\n");
            assertThat(after.request("get", "blog:title")).isEqualTo("$Tea");
            commands.done("apply " + file("name: blog\n") + " --delete-data --user root");
            assertThatThrownBy(() -> after.request("ping")).isInstanceOf(UncheckedIOException.class);
        }
        apply("name: blog\ncache:\n");
        try (RespClient again = login(0, token)) {
            assertThat(again.request("dbsize")).isEqualTo(":0");
        }
        commands.done("cache private delete blog --yes --user root");
    }

    @Test
    void keys_that_do_not_fit_are_moved_all_the_same_if_none_may_be_evicted() throws IOException {
        apply("name: jobs\n");
        String token = tokenOf("jobs");
        try (RespClient before = login(0, token)) {
            for (int i = 0; i < 30; i++) {
                before.request("set", "jobs:" + i, "x".repeat(100_000));
            }
        }

        apply("name: jobs\ncache: {memory: 1MiB, eviction: noeviction}\n");

        try (RespClient after = login(1, token)) {
            assertThat(after.request("dbsize")).isEqualTo(":30");
            assertThat(after.request("set", "more", "x")).asString().startsWith("-OOM");
        }
        commands.done("cache private delete jobs --yes --user root");
    }

    @Test
    void a_pipeline_reaches_the_keys_with_the_applications_prefix_if_its_owner_may() {
        CacheClient cache = nodes.cluster().node(1).services().use(CacheClient.class);
        Map<String, Optional<String>> values = Map.of("shop:total", Optional.of("7"));

        cache.write(new Caller.Certified("root"), values, Optional.empty());

        try (RespClient client = login(0, shop)) {
            assertThat(client.request("get", "shop:total")).isEqualTo("$7");
        }
        assertThatThrownBy(() -> cache.write(new Caller.Certified("anna"), values, Optional.empty()))
                .hasMessageContaining("NOPERM");
    }

    @Test
    void the_console_lists_its_keys_for_root_but_not_for_a_user_with_a_grant_on_the_same_names() {
        try (RespClient client = login(0, shop)) {
            client.request("set", "known", "x");
        }

        assertThat(keysOfShopFor("root")).contains("known");
        assertThat(keysOfShopFor("anna")).doesNotContain("known");
    }

    private String keysOfShopFor(String user) {
        String token = commands.done("token create --user " + user).strip();
        return Http.get(
                        nodes.cluster().port(0, "metrics"),
                        "/api/cache/keys?application=shop",
                        "Authorization",
                        "Bearer " + token)
                .body();
    }
}
