package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.function.Supplier;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.node.access.UserKind;
import meridian.pipeline.Connection;
import meridian.pipeline.Connections;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, roles and tokens as resources, on one node. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccountsApiTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(Components.ALL)
            .settings("kafka: {startup: never}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    private Access state() {
        return cluster.node(0).access().state();
    }

    @Test
    void a_user_is_created_with_roles_and_its_password_is_never_returned() {
        commands.done("role create readers");
        commands.pipe("{roles: [readers], password: hunter2}", "user", "create", "bert", "-f", "-");
        String hash = state().user("bert").orElseThrow().hash();
        commands.done("user set bert --role root");

        assertThat(commands.done("user show bert -o json"))
                .contains("root", "\"hasPassword\" : true")
                .doesNotContain("hunter2", "readers");
        assertThat(state().user("bert").orElseThrow().hash()).isEqualTo(hash);
        commands.until("audit", "Users/grant .*bert: root");
        assertThat(commands.done("audit")).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "~", " a: b # c ", "${env:HOME}", "007", "'\"\\", "\u00e4\u0001\t"})
    void a_password_arrives_unchanged(String password) {
        commands.pipe(Json.object().put(UserKind.PASSWORD, password).toString(), "user", "set", "carl", "-f", "-");
        commands.enableAccessControl();
        try {
            assertThat(cluster.node(0)
                            .access()
                            .login("carl", password, "127.0.0.1")
                            .join())
                    .isPresent();
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void a_user_with_an_unknown_role_is_not_created() {
        assertThat(commands.fails("user create dora --role absent")).contains("Role \"absent\" does not exist.");
        assertThat(state().user("dora")).isEmpty();
    }

    @Test
    void a_role_that_is_read_and_written_back_keeps_its_ranges_and_binary_keys() throws IOException {
        commands.done("role create ranges");
        List<Permission> granted = List.of(
                new Permission(Permission.Action.READ, Bytes.utf8(" a"), Bytes.utf8("m")),
                new Permission(Permission.Action.READ, Bytes.utf8("n"), Bytes.wrap(new byte[1])),
                new Permission(Permission.Action.WRITE, Bytes.wrap(new byte[] {-1, -2}), Bytes.EMPTY));
        granted.forEach(each -> StoreReplies.await(
                cluster.node(0).store().accounts().change(new AccessChange.GrantPermission("ranges", each))));
        JsonNode spec = Json.read(commands.done("role show ranges -o json")).path("spec");
        spec.withArrayProperty("grants")
                .add(Json.object().put("action", "admin").put("on", "topic").put("prefix", true));

        commands.pipe(spec.toString(), "role", "set", "ranges", "-f", "-");

        assertThat(state().role("ranges").orElseThrow().permissions())
                .containsAll(granted)
                .hasSize(4);
        assertThat(commands.done("role show ranges"))
                .contains("a up to m", "n and above")
                .containsPattern("admin +topic +\\*");
    }

    @Test
    void a_grant_without_effect_is_refused() {
        commands.done("role create idle");

        assertThat(commands.fails("role grant idle read a --on topics")).contains("the kinds are", "topic,");
        assertThat(commands.fails("role grant idle read a --space bank")).contains("--on space:NAME");
        assertThat(commands.fails("role grant idle admin a")).contains("Keys support only");
        assertThat(commands.fails("role grant idle own a")).contains("read, write, readwrite or admin");
        assertThat(commands.fails("role revoke idle a")).contains("no grant for exactly this");
        commands.until("audit", "Roles/revoke +failed +idle: keys a");
    }

    @Test
    void users_see_only_themselves_their_roles_and_their_tokens() {
        commands.done("role create others");
        commands.enableAccessControl("read a");
        try {
            commands.done("token create --user root --name roots");
            String id = commands.done("token create --user anna --name annas").split("_", -1)[1];

            assertThat(commands.done("user list --user anna")).contains("anna").doesNotContain("root");
            assertThat(commands.done("role list --user anna")).contains("clerk").doesNotContain("others");
            assertThat(commands.done("token list --user anna"))
                    .contains("annas")
                    .doesNotContain("roots");
            assertThat(List.of(
                            "token list --of root",
                            "token create --for root",
                            "user set anna --role root",
                            "user grant anna root",
                            "role grant clerk read b",
                            "user show root"))
                    .allSatisfy(line ->
                            assertThat(commands.fails(line + " --user anna")).contains("Permission denied"));
            commands.done("token delete " + id + " --user anna");
            commands.until(
                    "audit --user root",
                    "(?s)anna .*Tokens/create [^\n]*anna: annas.*anna .*Tokens/create +refused +root.*anna .*Tokens/delete [^\n]*"
                            + id);
        } finally {
            commands.disableAccessControl();
        }
    }

    @Test
    void a_connection_keeps_its_secret_until_a_request_has_another() {
        Supplier<String> secret = () -> cluster.node(0)
                .services()
                .use(Connections.class)
                .all()
                .getOrDefault("shop", new Connection(URI.create("http://none"), "", ""))
                .secret();
        commands.pipe(
                "{url: 'postgres://a@db/shop', secret: first}", "flow", "connection", "create", "shop", "-f", "-");
        commands.pipe("{url: 'postgres://a@db/shop', secret: second}", "flow", "connection", "set", "shop", "-f", "-");
        assertThat(secret.get()).isEqualTo("second");

        commands.pipe("{url: 'postgres://a@db2/shop', secret: ''}", "flow", "connection", "set", "shop", "-f", "-");
        assertThat(secret.get()).isEqualTo("second");
        assertThat(commands.done("flow connection show shop -o yaml"))
                .contains("db2")
                .doesNotContain("second");
    }

    @Test
    void a_user_can_be_locked_out_while_the_store_is_full() {
        try (TestCluster small = TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .settings("store: {quota-bytes: 1MiB}")
                .start()) {
            ClusterCommands full = new ClusterCommands(small);
            full.done("user create eve");
            await(
                    "the quota to be reached",
                    () -> full.run("kv put a " + "b".repeat(300_000)),
                    text -> text.contains("space exceeded"));

            full.done("user password eve");
            full.done("user delete eve");

            assertThat(small.node(0).access().state().user("eve")).isEmpty();
        }
    }

    @Test
    void a_resource_that_is_in_no_space_refuses_the_option() {
        assertThat(commands.fails("role create cashier --space bank")).contains("--space has no effect");
    }
}
