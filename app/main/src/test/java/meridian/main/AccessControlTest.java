package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("node")
@Timeout(120)
class AccessControlTest {
    @AutoClose
    private final TestCluster cluster =
            TestCluster.ofSize(2).with(ClusterCommands.REQUIRED).start();

    @AutoClose
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void a_logout_revokes_the_token_on_all_nodes() throws Exception {
        new ClusterCommands(cluster).enableAccessControl();
        String cookie = session(0, "POST", "", "{\"user\": \"root\", \"password\": \"secret\"}")
                .headers()
                .firstValue("set-cookie")
                .orElseThrow()
                .replaceFirst(";.*", "");
        assertThat(session(1, "GET", cookie, "").statusCode()).isEqualTo(200);

        assertThat(session(0, "DELETE", cookie, "{}").statusCode()).isEqualTo(200);

        assertThat(session(0, "GET", cookie, "").statusCode()).isEqualTo(401);
        assertThat(session(1, "GET", cookie, "").statusCode()).isEqualTo(401);
    }

    @Test
    void a_large_request_needs_a_role_before_it_is_parsed() throws Exception {
        ClusterCommands commands = new ClusterCommands(cluster);
        commands.done("user add guest");
        commands.enableAccessControl("readwrite k");
        String malformed = "{\"key\": " + "1".repeat(100_000) + " 2}";

        assertThat(put(malformed, commands.done("token create --user guest"))).contains("permission denied");
        assertThat(put(malformed, "garbage")).contains("invalid auth token");
        assertThat(put(malformed, commands.done("token create --user anna"))).contains("\"code\":3");
        commands.done("kv put k " + "v".repeat(100_000) + " --user anna");
        commands.fails("kv put k " + "v".repeat(100_000) + " --user guest");
        commands.until("audit --of guest --user root", "(?s)large request.*large request");
    }

    private String put(String body, String token) throws Exception {
        return client.send(
                        HttpRequest.newBuilder(
                                        URI.create("http://127.0.0.1:" + cluster.port(0, "client") + "/v3/kv/put"))
                                .POST(HttpRequest.BodyPublishers.ofString(body))
                                .header("Authorization", token.strip())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private HttpResponse<String> session(int node, String method, String cookie, String body) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.port(node, "metrics") + "/api/session"))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .headers("Content-Type", "application/json", "X-Meridian-Console", "1", "Cookie", cookie)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
