package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import meridian.server.Json;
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
            TestCluster.inRegions("eu", "us").with(ClusterCommands.REQUIRED).start();

    @AutoClose
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void a_logout_revokes_the_token_on_all_nodes() throws Exception {
        new ClusterCommands(cluster).enableAccessControl();
        String[] browser = logIn("root");
        assertThat(send(1, "GET /api/session", "", browser)).isEqualTo(200);

        assertThat(send(0, "DELETE /api/session", "{}", browser)).isEqualTo(200);

        assertThat(send(0, "GET /api/session", "", browser)).isEqualTo(401);
        assertThat(send(1, "GET /api/session", "", browser)).isEqualTo(401);
    }

    @Test
    void only_root_and_the_owner_change_links_also_while_there_is_no_majority() throws Exception {
        ClusterCommands commands = new ClusterCommands(cluster);
        commands.enableAccessControl();
        String[] root = logIn("root");
        String[] owner = {"Authorization", cluster.ownerSecret(0)};
        String cut = "{\"to\": \"n2\", \"cut\": true}";
        String heal = "{\"to\": \"n2\"}";

        assertThat(send(0, "POST /links", heal, logIn("anna"))).isEqualTo(403);
        for (String[] allowed : List.of(root, owner)) {
            assertThat(send(0, "POST /links", cut, allowed)).isEqualTo(200);
            assertThat(send(0, "POST /links", heal, allowed)).isEqualTo(200);
        }
        commands.done("region heal " + cluster.node(0).locality().region());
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

    /** Returns the headers that the console sends after a login. */
    private String[] logIn(String user) throws Exception {
        HttpResponse<String> login =
                request(0, "POST /api/session", "{\"user\": \"" + user + "\", \"password\": \"secret\"}");
        return new String[] {
            "Cookie",
            login.headers().firstValue("set-cookie").orElseThrow().replaceFirst(";.*", ""),
            "X-Meridian-Session",
            Json.read(login.body()).path("sessionKey").asText()
        };
    }

    private int send(int node, String page, String body, String... headers) throws Exception {
        return request(node, page, body, headers).statusCode();
    }

    private HttpResponse<String> request(int node, String page, String body, String... headers) throws Exception {
        String[] parts = page.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.port(node, "metrics") + parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body))
                .headers("Content-Type", "application/json", "X-Meridian-Console", "1");
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
