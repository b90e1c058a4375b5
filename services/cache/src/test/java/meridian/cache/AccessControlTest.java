package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.cache.cli.RespClient;
import meridian.cache.command.Commands;
import meridian.cache.engine.Command;
import meridian.store.Reply;
import meridian.terminal.ClusterCommands;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessControlTest {
    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("", "local");

    private final ClusterCommands commands = nodes.commands();

    /** It sent {@code AUTH root} with a wrong password while access control was off. */
    @AutoClose
    private final RespClient early = nodes.client(0);

    @BeforeAll
    void enable() {
        assertThat(early.request("auth", "root", "anything")).isEqualTo("+OK");
        commands.enableAccessControl(
                "readwrite own: --prefix --on cache",
                "write drop: --prefix --on cache",
                "read shown: --prefix --on cache",
                "readwrite news: --prefix --on channel");
    }

    private RespClient login(String... credentials) {
        RespClient client = nodes.client(0);
        List<String> command = new ArrayList<>(List.of("auth"));
        command.addAll(List.of(credentials));
        assertThat(client.request(command.toArray(String[]::new))).isEqualTo("+OK");
        return client;
    }

    private String asRoot(String line) {
        return commands.pipe("secret\nsecret\n", (line + " --user root").split(" ", -1));
    }

    private String loginToken(String user) {
        Reply<String> reply = nodes.cluster()
                .node(0)
                .store()
                .accounts()
                .login(user, "secret", "::1")
                .join();
        return ((Reply.Done<String>) reply).value();
    }

    @Test
    void deleting_a_user_closes_its_connections_on_every_shard_thread() {
        try (CacheNodes sharded = CacheNodes.start("shards: 2", "local")) {
            sharded.commands().enableAccessControl("readwrite own: --prefix --on cache");
            // Sockets are assigned to the threads in turn.
            try (RespClient first = sharded.client(0);
                    RespClient second = sharded.client(0)) {
                List<RespClient> clients = List.of(first, second);
                clients.forEach(client ->
                        assertThat(client.request("auth", "anna", "secret")).isEqualTo("+OK"));
                sharded.commands().done("user delete anna --user root");
                clients.forEach(AccessControlTest::assertClosed);
            }
        }
    }

    @Test
    void a_refused_command_changes_no_shard() {
        try (CacheNodes sharded = CacheNodes.start("shards: 2", "local")) {
            sharded.commands().enableAccessControl("readwrite a --prefix --on cache");
            try (RespClient client = sharded.client(0)) {
                client.request("auth", "anna", "secret");
                client.request("set", "a", "1");
                // The keys a and b are in different shards.
                assertThat(client.request("mset", "a", "2", "b", "2").toString())
                        .startsWith("-NOPERM");
                assertThat(client.request("get", "a")).isEqualTo("$1");
                assertThat(client.request("del", "b", "a").toString()).startsWith("-NOPERM");
                assertThat(client.request("get", "a")).isEqualTo("$1");
            }
        }
    }

    @Test
    void reset_logs_out_on_every_shard() {
        try (CacheNodes sharded = CacheNodes.start("shards: 2", "local")) {
            sharded.commands().enableAccessControl("readwrite a --prefix --on cache");
            try (RespClient client = sharded.client(0)) {
                client.request("auth", "anna", "secret");
                assertThat(client.request("set", "a", "1")).isEqualTo("+OK");
                client.request("reset");
                assertThat(client.request("get", "a").toString()).startsWith("-NOAUTH");
            }
        }
    }

    private static void assertClosed(RespClient client) {
        assertThatThrownBy(client::read)
                .isInstanceOf(UncheckedIOException.class)
                .satisfies(failure -> assertThat(failure.getCause()).isNotInstanceOf(SocketTimeoutException.class));
    }

    @Test
    void a_login_from_before_access_control_proves_nothing() {
        assertThat(early.request("get", "k")).isEqualTo("-NOAUTH Authentication required.");
    }

    @Test
    void a_user_without_permissions_can_only_manage_its_own_connection() {
        asRoot("user add idle");
        Set<String> allowed =
                Set.of("ping", "echo", "select", "quit", "reset", "auth", "hello", "client", "acl", "command");
        try (RespClient client = login("idle", "secret")) {
            for (Command command : Commands.table().all()) {
                if (!allowed.contains(command.name())) {
                    List<String> args = new ArrayList<>(Collections.nCopies(Math.abs(command.arity()), "1"));
                    args.set(0, command.name());
                    assertThat(client.request(args.toArray(String[]::new)))
                            .as(command.name())
                            .asString()
                            .startsWith("-NOPERM");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "georadius own:g 15 37 200 km store other",
                "georadiusbymember own:g a 200 km storedist shown:x",
                "sort own:l store shown:x",
                "getex drop:a",
                "set drop:a v get",
                "incr drop:a",
                "lpop drop:l",
                "rename drop:a own:a",
                "sunionstore own:s drop:s",
                "sort own:l by shown:*",
                "randomkey",
                "client list",
                "client kill id 1",
                "client unblock 1",
                "script flush",
                "publish other m",
                "subscribe news:a other",
                "psubscribe news*",
                "psubscribe __key*",
                "pubsub channels"
            })
    void is_denied(String line) {
        try (RespClient client = login("anna", "secret")) {
            assertThat(client.request(line.split(" ", -1))).asString().startsWith("-NOPERM");
        }
    }

    @Test
    void keys_and_scan_return_what_the_user_may_read() {
        try (RespClient root = login("root", "secret");
                RespClient client = login("anna", "secret")) {
            root.request("mset", "own:listed", "1", "shown:listed", "1", "drop:listed", "1", "other:listed", "1");

            assertThat(List.of(
                            client.request("keys", "*:listed"),
                            client.request("scan", "0", "match", "*:listed", "count", "1000"),
                            client.request("eval", "return redis.call('keys', '*:listed')", "0")))
                    .allSatisfy(reply -> assertThat(reply)
                            .asString()
                            .contains("own:listed", "shown:listed")
                            .doesNotContain("drop", "other"));
        }
    }

    @Test
    void needs_no_more_than_the_command_uses() {
        try (RespClient client = login("anna", "secret")) {
            assertThat(client.request("set", "drop:a", "get")).isEqualTo("+OK");
            assertThat(client.request("sunionstore", "drop:s", "shown:s")).isEqualTo(":0");
            assertThat(client.request("copy", "shown:a", "drop:b")).isEqualTo(":0");
            assertThat(client.request("publish", "news:a", "m")).isEqualTo(":0");
            assertThat(client.request("psubscribe", "news:x*")).isEqualTo(List.of("$psubscribe", "$news:x*", ":1"));
        }
    }

    @Test
    void broadcast_tracking_names_only_readable_keys() {
        try (RespClient root = login("root", "secret");
                RespClient tracking = login("anna", "secret");
                RespClient listening = login("anna", "secret")) {
            String id = listening.request("client", "id").toString().substring(1);
            listening.request("subscribe", "news:tracking");
            assertThat(tracking.request("client", "tracking", "on", "bcast", "redirect", id))
                    .isEqualTo("+OK");

            root.request("set", "hidden", "v");
            root.request("set", "shown:tracked", "v");

            assertThat(listening.read())
                    .isEqualTo(List.of("$message", "$__redis__:invalidate", List.of("$shown:tracked")));
        }
    }

    @Test
    void tracking_cannot_be_redirected_to_another_user() {
        try (RespClient root = login("root", "secret");
                RespClient anna = login("anna", "secret")) {
            String id = root.request("client", "id").toString().substring(1);
            assertThat(anna.request("client", "tracking", "on", "bcast", "redirect", id))
                    .asString()
                    .startsWith("-ERR");
        }
    }

    @Test
    void a_revoked_token_closes_its_connections() {
        String token = asRoot("token create --for anna --name revoked").strip();
        try (RespClient client = login(token)) {
            asRoot("token revoke " + token.split("_", -1)[1]);
            assertClosed(client);
        }
    }

    @Test
    void a_changed_password_invalidates_connections_and_login_tokens() {
        asRoot("user add bert");
        String token = loginToken("bert");
        try (RespClient client = login(token);
                RespClient later = nodes.client(0)) {
            nodes.cluster()
                    .node(0)
                    .store()
                    .accounts()
                    .changePassword("bert", "other")
                    .join();
            assertClosed(client);
            assertThat(later.request("auth", token)).asString().startsWith("-WRONGPASS");
        }
    }

    /** More clients log in at once than {@code access.hashing-waiting-max} allows, as they do after a restart. */
    @Test
    void a_password_that_cannot_be_checked_is_not_reported_as_wrong() {
        List<RespClient> clients =
                Stream.generate(() -> nodes.client(0)).limit(200).toList();
        try {
            clients.forEach(client -> client.send("auth", "anna", "secret"));
            assertThat(clients)
                    .map(client -> client.read().toString().split(" ", -1)[0])
                    .containsOnly("+OK", "-TRYAGAIN");
        } finally {
            clients.forEach(RespClient::close);
        }
    }

    @Test
    void the_token_of_a_deleted_user_is_not_that_of_a_new_one() {
        asRoot("user add carl");
        String token = loginToken("carl");
        List.of("user delete carl", "user add carl", "user grant carl root").forEach(this::asRoot);
        try (RespClient client = nodes.client(0)) {
            assertThat(client.request("auth", token)).asString().startsWith("-WRONGPASS");
        }
    }

    @Test
    void a_revoked_permission_stops_subscriptions_and_blocked_and_queued_commands() {
        asRoot("role grant clerk readwrite temp --on cache");
        asRoot("role grant clerk read temp --on channel");
        try (RespClient root = login("root", "secret");
                RespClient subscribed = login("anna", "secret");
                RespClient blocked = login("anna", "secret");
                RespClient queued = login("anna", "secret")) {
            subscribed.request("subscribe", "temp");
            queued.request("multi");
            assertThat(queued.request("llen", "temp")).isEqualTo("+QUEUED");
            blocked.send("blpop", "temp", "0");
            await(true, () -> root.request("info").toString().contains("blocked_clients:1"));

            asRoot("role revoke clerk temp --on cache");
            asRoot("role revoke clerk temp --on channel");
            root.request("rpush", "temp", "secret");

            assertClosed(subscribed);
            assertThat(blocked.read()).asString().startsWith("-NOPERM");
            assertThat(queued.request("exec")).asString().startsWith("[-NOPERM");
        }
    }

    @Test
    void wrong_passwords_lock_out_only_their_address() throws IOException {
        asRoot("user add dora");
        InetAddress other = InetAddress.ofLiteral("127.0.0.2");
        try (Socket attacker = new Socket(InetAddress.getLoopbackAddress(), nodes.port(0), other, 0)) {
            attacker.getOutputStream()
                    .write(("auth dora wrong\r\n".repeat(10) + "quit\r\n").getBytes(StandardCharsets.US_ASCII));
            attacker.getInputStream().readAllBytes();
        }
        login("dora", "secret").close();
    }
}
