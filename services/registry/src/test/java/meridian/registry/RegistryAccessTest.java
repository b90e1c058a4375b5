package meridian.registry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("node")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RegistryAccessTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(ClusterCommands.REQUIRED)
            .with(new RegistryComponent())
            .settings("registry: {checks: {scripts: true}, dns: {user: anna}}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final Consul anonymous = new Consul(cluster, 0);
    private final Consul anna;
    private final Consul guest;
    private final String foreignSession;

    RegistryAccessTest() {
        anonymous.register("'Name':'secret','ID':'s1','Address':'10.0.0.1','Check':{'TTL':'1h','Status':'passing'}");
        anonymous.register("'Name':'web'");
        anonymous.put(
                "catalog/register",
                "{'Node':'other','Address':'10.0.0.5','Service':{'Service':'secret','ID':'s2'},'Check':{'Name':'c2','ServiceID':'s2'}}");
        anonymous.put("kv/secret", "1");
        anonymous.put("event/fire/secret", "");
        anonymous.put("kv/app/a", "1");
        anonymous.send("POST", "query", "{'Name':'q','Service':{'Service':'secret'}}");
        foreignSession =
                anonymous.put("session/create", "{'Name':'secret'}").path("ID").asText();
        commands.done("user add guest");
        commands.enableAccessControl(
                "readwrite web --prefix --on service",
                "readwrite app/ --prefix --on registry-key",
                "write 127.0.0. --prefix --on check-target");
        anna = anonymous.with(commands.done("token create --user anna"));
        guest = anonymous.with(commands.done("token create --user guest"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET agent/self",
                "GET event/list",
                "GET operator/raft/configuration",
                "GET kv/?keys&index=999999",
                "PUT session/create",
                "PUT txn []"
            })
    void without_a_permission_nothing_is_allowed(String request) {
        assertThat(List.of(anonymous, guest, anonymous.with("invalid")))
                .map(each -> each.status(request))
                .containsOnly(403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "catalog/services",
                "catalog/node/n1",
                "catalog/service/secret",
                "health/service/secret?dc=*",
                "health/checks/secret",
                "health/state/any",
                "health/node/n1",
                "agent/services",
                "agent/checks",
                "kv/?recurse",
                "session/list",
                "event/list",
                "query"
            })
    void lists_have_only_what_the_user_may_read(String path) {
        assertThat(anna.get(path).toString()).doesNotContain("secret");
    }

    /** Spring's health indicator and its watch of the catalog send no token. */
    @ParameterizedTest
    @CsvSource({
        "catalog/services, {}",
        "catalog/services?index=1, {}",
        "catalog/nodes, []",
        "catalog/node/n1, null",
        "health/service/web, []"
    })
    void without_a_token_the_catalog_is_empty(String path, String json) {
        assertThat(anonymous.get(path)).hasToString(json);
        assertThat(List.of(guest, anonymous.with("invalid")))
                .map(each -> each.status("GET " + path))
                .containsOnly(403);
    }

    @Test
    void a_cached_response_is_not_served_to_another_user() {
        assertThat(anonymous
                        .with(commands.done("token create --user root"))
                        .get("catalog/services")
                        .has("secret"))
                .isTrue();
        assertThat(anna.get("catalog/services").toString()).contains("web").doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        200 | PUT agent/service/register {'Name':'web2','Check':{'TCP':'127.0.0.1:1','Interval':'1h'}}
        403 | PUT agent/service/register {'Name':'web2','Check':{'TCP':'127.0.1.1:1','Interval':'1h'}}
        403 | PUT agent/service/register {'Name':'web2','Check':{'HTTP':'http://127.0.0.invalid/','Interval':'1h'}}
        403 | PUT agent/service/register {'Name':'web2','Check':{'Args':['true'],'Interval':'1h'}}
        403 | PUT agent/service/register {'Name':'web2','Check':{'AliasService':'s1'}}
        403 | PUT agent/service/register {'Name':'web2','Check':{'CheckID':'service:s1','TTL':'1h'}}
        403 | PUT agent/service/register {'Name':'web2','ID':'s1'}
        403 | PUT agent/service/register {'Name':'other'}
        403 | PUT agent/service/deregister/s1
        403 | PUT agent/service/maintenance/s1?enable=true
        403 | PUT agent/maintenance?enable=true
        403 | PUT agent/check/register {'Name':'of-the-node','TTL':'1h'}
        403 | PUT agent/check/pass/service:s1
        403 | PUT agent/check/deregister/service:s1
        404 | GET agent/service/s1
        403 | PUT catalog/register {'Node':'external','Address':'10.0.0.2'}
        403 | PUT catalog/deregister {'Node':'n1'}
        403 | GET kv/secret
        403 | PUT event/fire/secret
        200 | DELETE kv/app/old/?recurse
        403 | DELETE kv/app?recurse
        403 | PUT txn [{'KV':{'Verb':'get','Key':'secret'}}]
        409 | PUT txn [{'Service':{'Verb':'get','Node':'n1','Service':{'ID':'s1'}}}]
        403 | PUT agent/service/register {'Name':'web2','ID':'s2'}
        403 | PUT agent/service/register {'Name':'web2','Check':{'CheckID':'c2','TTL':'1h'}}
        500 | PUT session/create {'Checks':['service:s1']}
        200 | PUT session/create
        403 | PUT session/destroy/SESSION
        403 | PUT session/renew/SESSION
        403 | PUT kv/app/a?acquire=SESSION
        404 | GET query/q/execute
        403 | POST query {'Name':'','Template':{'Type':'name_prefix_match'},'Service':{'Service':'web'}}
        """)
    void a_request_needs_a_permission_on_all_that_it_touches(int status, String request) {
        assertThat(anna.status(request.replace("SESSION", foreignSession))).isEqualTo(status);
    }

    @Test
    void dns_has_what_its_user_may_read() {
        Dig dig = new Dig(cluster, 0);
        assertThat(dig.answers("web.service.consul", "A")).hasSize(1);
        assertThat(dig.answers("secret.service.consul", "A")).isEmpty();
        assertThat(dig.answers("q.query.consul", "A")).isEmpty();
        assertThat(dig.answers("1.0.0.10.in-addr.arpa", "PTR")).isEmpty();
    }

    @Test
    void revoking_a_token_ends_its_blocking_query() {
        Consul revoked = anonymous.with(commands.done("token create --user anna"));
        CompletableFuture<HttpResponse<String>> query = revoked.start("GET", "health/service/web?index=999999", "");
        await(true, () -> cluster.node(0).metrics().scrape().contains("meridian_registry_blocking_queries 1.0"));
        commands.done("token revoke " + revoked.token().split("_", -1)[1] + " --user anna");
        assertThat(query.join().statusCode()).isEqualTo(403);
    }

    @Test
    void a_refusal_is_audited() {
        guest.status("GET kv/audited");
        commands.until("audit --user root", "guest.*/v1/kv/audited");
    }

    @Test
    void the_commands_work_with_a_login() {
        assertThat(commands.fails("service list")).contains("Permission denied");
        commands.done("service register web-cli --port 1 --tcp --tag blue --user anna");
        assertThat(commands.done("service list --user anna"))
                .containsPattern("web-cli +local +0/1 +blue")
                .doesNotContain("secret");
        commands.until("service show web-cli --user anna", "is critical: TCP connect 127.0.0.1:1: connection refused");
        assertThat(commands.done("service watch web-cli --count 1 --user anna")).contains("127.0.0.1:1 critical");
        commands.done("service deregister web-cli --user anna");
        assertThat(commands.fails("service show web-cli --user anna")).contains("has no instances");
    }
}
