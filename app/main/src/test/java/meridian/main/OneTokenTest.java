package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.access.AccessKey;
import meridian.cache.cli.RespClient;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The token of {@code meridian env --user} at all ports but Kafka's, which has its own test. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OneTokenTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.ofSize(1)
            .with(Components.ALL)
            .settings("edge: {key: edge}\nkafka: {startup: never}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final int web = FreePorts.take(1);
    private final Map<String, String> variables = new HashMap<>();

    @BeforeAll
    void logIn() {
        commands.pipe("", "kv", "put", "edge", """
                listeners: {web: {address: '127.0.0.1:%d'}}
                routes: [{answer: {text: hello}, guard: {tokens: {roles: [clerk]}}}]
                """.formatted(web));
        commands.done("files mb s3://box");
        commands.done("user add guest");
        commands.enableAccessControl("readwrite k", "readwrite k --on cache", "readwrite box/ --prefix --on files");
        commands.done("env --user anna --output dotenv")
                .lines()
                .forEach(line -> variables.put(line.split("=", 2)[0], line.split("=", 2)[1]));
    }

    private String variable(String name) {
        return Objects.requireNonNull(variables.get(name), name);
    }

    private HttpResponse<String> authenticate(String user, String password) {
        return Http.post(
                cluster.port(0, "client"),
                "/v3/auth/authenticate",
                "{\"name\": \"%s\", \"password\": \"%s\"}".formatted(user, password));
    }

    private int gateway(String token) {
        await(true, () -> commands.run("status --user root").contains("requests in flight"));
        return Http.post(web, "/", "", "Authorization", "Bearer " + token.strip())
                .statusCode();
    }

    @Test
    void a_disabled_component_has_no_variables() {
        assertThat(variables.keySet()).noneMatch(name -> name.startsWith("KAFKA"));
    }

    @Test
    void it_is_the_etcd_password_of_its_own_user_only() {
        String token = variable("MERIDIAN_TOKEN");
        assertThat(variable("ETCDCTL_USER")).isEqualTo("anna:" + token);
        assertThat(authenticate("anna", token).statusCode()).isEqualTo(200);
        assertThat(authenticate("root", token).body()).contains("authentication failed");
    }

    @Test
    void it_logs_in_at_the_cache() {
        URI url = URI.create(variable("REDIS_URL"));
        try (RespClient client = new RespClient(url.getPort())) {
            String[] login = url.getUserInfo().split(":", 2);
            assertThat(client.request("auth", login[0], login[1])).isEqualTo("+OK");
            assertThat(client.request("set", "k", "v")).isEqualTo("+OK");
        }
    }

    @Test
    void its_access_key_writes_objects_but_cannot_publish_them() {
        S3Client s3 = new S3Client(
                URI.create(variable("AWS_ENDPOINT_URL")),
                new AccessKey(variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY")),
                Optional.empty(),
                Duration.ZERO);
        ObjectName name = new ObjectName("box", "k");
        s3.call("PUT", name, Map.of(), S3Client.NO_BODY).bytes();
        assertThatThrownBy(() -> s3.call("PUT", name, Map.of("acl", "", "x-amz-acl", "public-read"), S3Client.NO_BODY))
                .hasMessageContaining("needs admin permission");
    }

    @Test
    void the_gateway_requires_a_valid_token_and_a_role() {
        assertThat(gateway(variable("MERIDIAN_TOKEN"))).isEqualTo(200);
        assertThat(gateway(commands.done("token create --user guest"))).isEqualTo(403);
        assertThat(gateway("garbage")).isEqualTo(401);
    }

    @Test
    void a_revoked_token_is_refused() {
        String token = commands.done("token create --user anna").strip();
        commands.done("token revoke " + token.split("_", -1)[1] + " --user anna");
        assertThat(gateway(token)).isEqualTo(401);
        assertThat(authenticate("anna", token).body()).contains("authentication failed");
    }
}
