package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Machine;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.command.ExitCode;
import meridian.terminal.ClusterCommands;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the console's HTTP API, with and without access control. */
@Tag("node")
@Timeout(120)
class ConsoleTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** These are also named in docs/reference/security.md. */
    private static final List<String> PUBLIC_PAGES = List.of(
            "GET /",
            "GET /console",
            "GET /console/*",
            "GET /health",
            "GET /ready",
            "GET /status",
            "GET /metrics",
            "GET /version",
            "GET /api/time/history",
            "DELETE /api/session",
            "GET /api/sso/providers",
            "GET /api/sso/login",
            "GET /api/sso/callback",
            "POST /api/sso/session");

    private final Terminal terminal = new Terminal(Components.ALL);
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private TestCluster node;

    private String address = "";
    private String cookie = "";
    private String sessionKey = "";

    @BeforeEach
    void start() {
        int base = FreePorts.take(ClusterPlan.PORT_SPAN);
        Path gateway = home.resolve("gateway.yaml");
        Machine.disk().replace(gateway, """
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["127.0.0.1:1"]}}
                routes: [{service: api}]
                """.getBytes(StandardCharsets.UTF_8));
        address = "http://127.0.0.1:" + (base + 2);
        LocalCluster.create(
                home.resolve("data"),
                "kafka: {startup: never}\nconsole: {history-step: 1s}\nedge: {config: \"" + gateway + "\"}",
                List.of(new NodeFile.Place("n1", "local", base)),
                Components.ALL,
                Machine.disk());
        node = TestCluster.open(home, Components.ALL);
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void local_clients_have_full_access_while_access_control_is_off() throws Exception {
        assertThat(get("session").path("accessControl").asBoolean()).isFalse();
        // The node's first poll may predate its election.
        JsonNode cluster = get("cluster");
        while (!cluster.at("/answer/text").asText().contains("There is no redundancy")) {
            cluster = get("cluster");
        }
        assertThat(cluster.at("/nodes/0/id").asText()).isEqualTo("n1");
        assertThat(cluster.at("/nodes/0/state").asText()).isEqualTo("up");
        assertThat(terminal.execute(home, "ui", "--no-open")).isEqualTo(ExitCode.OK);
        assertThat(terminal.out().strip()).isEqualTo(address + "/");

        keysAreFoldersWithAPast();
        whatIsConfiguredIsShownWithItsSource();
        whoHoldsALockIsShown();
        gatewaysAreSteered();
        metricsAreKept();
    }

    private void gatewaysAreSteered() throws Exception {
        assertThat(send("POST", "edge/services/api/127.0.0.1:1/drain", "").statusCode())
                .isEqualTo(200);
        assertThat(get("edge/status").at("/services/0/endpoints/0/drained").asBoolean())
                .isTrue();
    }

    private void keysAreFoldersWithAPast() throws Exception {
        String first = change("PUT", "key", "{\"key\": \"shop/a\", \"value\": \"1\", \"ifModRevision\": \"0\"}")
                .path("revision")
                .asText();
        assertThat(send("PUT", "key", "{\"key\": \"shop/a\", \"value\": \"2\", \"ifModRevision\": \"0\"}")
                        .statusCode())
                .isEqualTo(409);
        String second = change(
                        "PUT", "key", "{\"key\": \"shop/a\", \"value\": \"2\", \"ifModRevision\": \"" + first + "\"}")
                .path("revision")
                .asText();
        change("PUT", "key", "{\"key\": \"top\", \"value\": \"<b>\", \"ifModRevision\": \"0\"}");

        JsonNode top = get("keys?depth=/");
        assertThat(top.at("/folders/0/name").asText()).isEqualTo("shop/");
        assertThat(top.at("/keys/0/preview").asText()).isEqualTo("<b>");
        assertThat(get("key?key=shop/a").path("value").asText()).isEqualTo("2");
        assertThat(get("key?key=shop/a&revision=" + first).path("value").asText())
                .isEqualTo("1");

        change("DELETE", "key", "{\"key\": \"shop/a\", \"ifModRevision\": \"" + second + "\"}");
        JsonNode history = get("key/history?key=shop/a");
        assertThat(history.path("complete").asBoolean()).isTrue();
        assertThat(history.at("/versions/0/deleted").asBoolean()).isTrue();
        assertThat(history.at("/versions/1/value").asText()).isEqualTo("2");
        assertThat(history.at("/versions/2/value").asText()).isEqualTo("1");
        assertThat(history.path("versions").size()).isEqualTo(3);
    }

    private void whatIsConfiguredIsShownWithItsSource() throws Exception {
        JsonNode entries = get("config").at("/nodes/0/entries");
        JsonNode step = find(entries, "console.history-step");
        assertThat(step.path("source").asText()).isEqualTo("file");
        assertThat(step.path("value").asText()).isEqualTo("1s");
        assertThat(step.path("default").asText()).isEqualTo("10s");
        assertThat(find(entries, "raft.appends-in-flight").path("source").asText())
                .isEqualTo("default");
    }

    private static JsonNode find(JsonNode entries, String key) {
        return entries.valueStream()
                .filter(entry -> entry.path("key").asText().equals(key))
                .findFirst()
                .orElseThrow();
    }

    private void whoHoldsALockIsShown() throws Exception {
        assertThat(get("locks").path("locks")).isEmpty();
        Thread holder = Thread.startVirtualThread(
                () -> new Terminal(Components.ALL).execute(home, "lock", "nightly", "--", "sleep", "5"));
        JsonNode locks = get("locks").path("locks");
        while (locks.isEmpty()) {
            locks = get("locks").path("locks");
        }
        assertThat(locks.at("/0/name").asText()).isEqualTo("nightly");
        assertThat(locks.at("/0/kind").asText()).isEqualTo("lock");
        assertThat(locks.at("/0/holders").size()).isEqualTo(1);
        assertThat(locks.at("/0/waiting").asInt()).isZero();
        holder.join();
    }

    private void metricsAreKept() throws Exception {
        long lately = get("cluster").path("at").asLong() - 10_000;
        boolean isNoted = false;
        while (!isNoted) {
            isNoted = get("history?names=databaseBytes&from=" + lately)
                    .at("/series/0/points")
                    .valueStream()
                    .anyMatch(point -> point.path(1).asDouble() > 0);
        }
    }

    /** The port may have been opened for Prometheus only. */
    @Test
    void remote_clients_see_metrics_but_no_data_if_the_client_port_is_closed() throws Exception {
        InetAddress elsewhere = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(found -> found instanceof Inet4Address && !found.isLoopbackAddress())
                .findFirst()
                .orElseThrow();
        node.stop();
        String yaml = new String(Machine.disk().read(node.configFile(0)), StandardCharsets.UTF_8)
                .replace("metrics:\n  listen: 127.0.0.1", "metrics:\n  listen: " + elsewhere.getHostAddress())
                .replace("client:\n  listen", "client:\n  allow-insecure: true\n  listen");
        Machine.disk().replace(node.configFile(0), yaml.getBytes(StandardCharsets.UTF_8));
        node.start();
        address = address.replace("127.0.0.1", elsewhere.getHostAddress());

        assertThat(client.send(
                                HttpRequest.newBuilder(URI.create(address + "/metrics"))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString())
                        .statusCode())
                .isEqualTo(200);
        assertThat(send("GET", "keys", "").statusCode()).isEqualTo(403);
        assertThat(send("GET", "session", "").body()).contains("requires access control");
    }

    @Test
    void a_page_receives_repeated_cluster_updates() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(address + "/api/events")).build();
        HttpResponse<InputStream> events = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(events.body(), StandardCharsets.UTF_8))) {
            for (int i = 0; i < 3; i++) {
                assertThat(lines.readLine()).isEqualTo("event: cluster");
                assertThat(lines.readLine()).startsWith("data: {\"cluster\":").contains("\"id\":\"n1\"");
                assertThat(lines.readLine()).isEmpty();
            }
        }
    }

    @Test
    void a_page_receives_key_changes() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/api/keys/watch?prefix=a"))
                .build();
        HttpResponse<InputStream> events = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(events.body(), StandardCharsets.UTF_8))) {
            assertThat(lines.readLine()).isEqualTo("event: tick");
            change("PUT", "key", "{\"key\": \"b\", \"value\": \"1\", \"ifModRevision\": \"0\"}");
            change("PUT", "key", "{\"key\": \"a\", \"value\": \"event: x\\n\\n\", \"ifModRevision\": \"0\"}");
            String line = lines.readLine();
            while (!line.startsWith("data: {\"key\"")) {
                line = lines.readLine();
            }
            JsonNode change = JSON.readTree(line.substring("data: ".length()));
            assertThat(change.path("key").asText()).isEqualTo("a");
            assertThat(change.path("type").asText()).isEqualTo("put");
        }
    }

    @Test
    void with_access_control_users_see_what_their_roles_allow() throws Exception {
        change("PUT", "key", "{\"key\": \"shop/a\", \"value\": \"1\", \"ifModRevision\": \"0\"}");
        change("PUT", "key", "{\"key\": \"other\", \"value\": \"1\", \"ifModRevision\": \"0\"}");
        terminal.type("secret\n");
        command("user add root");
        command("user grant root root");
        terminal.type("secret\n");
        command("user add anna");
        command("role add clerk");
        command("role grant clerk read shop/ --prefix");
        command("user grant anna clerk");
        command("access on");

        for (String page : List.of("session", "cluster", "keys", "events", "history", "locks", "v1/audit", "config")) {
            assertThat(send("GET", page, "").statusCode()).as(page).isEqualTo(401);
        }
        assertThat(logIn("anna", "wrong").statusCode()).isEqualTo(401);
        HttpResponse<String> login = logIn("anna", "secret");
        assertThat(login.headers().firstValue("set-cookie").orElseThrow())
                .contains("HttpOnly", "SameSite=Strict")
                .doesNotContain("secret");

        assertThat(get("session").path("user").asText()).isEqualTo("anna");
        assertThat(get("session").path("may").toString()).isEqualTo("[\"coordination\",\"keys\",\"query\",\"time\"]");
        assertThat(get("keys").at("/folders/0/name").asText()).isEqualTo("shop/");
        assertThat(get("keys?prefix=shop/").at("/keys/0/key").asText()).isEqualTo("shop/a");
        assertThat(send("GET", "key?key=other", "").statusCode()).isEqualTo(403);
        assertThat(send("PUT", "key", "{\"key\": \"shop/a\", \"value\": \"2\", \"ifModRevision\": \"0\"}")
                        .statusCode())
                .isEqualTo(403);
        assertThat(send("GET", "config", "").statusCode()).isEqualTo(403);

        logIn("root", "secret");
        assertThat(get("v1/users").at("/items").toString()).contains("anna", "clerk");
        JsonNode refused = get("v1/audit?user=anna&outcome=refused").path("entries");
        while (refused.size() < 4) {
            // The entry is written asynchronously.
            refused = get("v1/audit?user=anna&outcome=refused").path("entries");
        }
        assertThat(refused.toString())
                .contains("Auth/Authenticate", "GET /api/key")
                .doesNotContain("secret");
    }

    /** A browser sends its cookies to every port of a host, and every application there can set them. */
    @Test
    void another_application_on_the_host_can_neither_use_nor_replace_a_session() throws Exception {
        new ClusterCommands(node).enableAccessControl();
        logIn("anna", "secret");
        String ofAnna = cookie;
        String keyOfAnna = sessionKey;
        logIn("root", "secret");
        String ofRoot = cookie;
        String keyOfRoot = sessionKey;

        for (String key : List.of("", keyOfAnna, "no key")) {
            sessionKey = key;
            assertThat(send("POST", "v1/tokens", "{}").statusCode()).isEqualTo(401);
            assertThat(send("GET", "events", "").statusCode()).isEqualTo(401);
            send("DELETE", "session", "{}");
        }
        for (String half : List.of(ofRoot.split("=", 2)[1], keyOfRoot)) {
            assertThat(node.node(0).access().login("root", half, "127.0.0.2").join())
                    .as("as a token or a password")
                    .isEmpty();
        }

        sessionKey = keyOfRoot;
        cookie = ofAnna;
        assertThat(send("GET", "session", "").statusCode()).isEqualTo(401);
        cookie = ofAnna + "; " + ofRoot.split("=", 2)[0] + "=!; " + ofRoot;
        assertThat(get("session").path("user").asText()).isEqualTo("root");
    }

    /** The node names all its pages when it does not find one, so a new page is covered without being listed. */
    @Test
    void every_page_that_is_not_known_to_be_public_needs_a_login() throws Exception {
        new ClusterCommands(node).enableAccessControl();
        String available = request("GET", "/missing", "").body().strip().split("Available: ", 2)[1];
        List<String> pages = List.of(available.split(", ", -1));
        assertThat(pages).contains("POST /links", "GET /api/files/list").containsAll(PUBLIC_PAGES);

        List<String> open = new ArrayList<>();
        for (String page : pages) {
            String[] parts = page.split(" ", 2);
            if (!PUBLIC_PAGES.contains(page) && request(parts[0], parts[1], "").statusCode() != 401) {
                open.add(page);
            }
        }
        assertThat(open).isEmpty();
    }

    private HttpResponse<String> logIn(String user, String password) throws IOException, InterruptedException {
        cookie = "";
        HttpResponse<String> response =
                send("POST", "session", "{\"user\": \"" + user + "\", \"password\": \"" + password + "\"}");
        cookie = response.headers()
                .firstValue("set-cookie")
                .map(set -> set.replaceFirst(";.*", ""))
                .orElse("");
        sessionKey = JSON.readTree(response.body()).path("sessionKey").asText();
        return response;
    }

    private void command(String line) {
        assertThat(terminal.execute(home, line.split(" ", -1)))
                .as(() -> line + terminal.err())
                .isEqualTo(ExitCode.OK);
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        return change("GET", path, "");
    }

    private JsonNode change(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, body);
        assertThat(response.statusCode())
                .as(() -> path + ": " + response.body())
                .isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private HttpResponse<String> send(String method, String path, String body)
            throws IOException, InterruptedException {
        return request(method, "/api/" + path, body);
    }

    private HttpResponse<String> request(String method, String path, String body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!method.equals("GET")) {
            request.header("Content-Type", "application/json").header("X-Meridian-Console", "1");
        }
        if (!cookie.isEmpty()) {
            request.header("Cookie", cookie).header("X-Meridian-Session", sessionKey);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
