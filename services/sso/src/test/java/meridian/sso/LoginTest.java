package meridian.sso;

import static meridian.sso.SsoCluster.cookie;
import static meridian.sso.SsoCluster.location;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.edge.GatewayComponent;
import meridian.files.FilesComponent;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.store.Reply;
import meridian.terminal.Terminal;
import meridian.testkit.Await;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("node")
@Tag("smoke")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoginTest {
    @AutoClose
    private final SsoCluster cluster = new SsoCluster(1, "15m", new FilesComponent(), new GatewayComponent());

    private final HttpServer origin =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", LoginTest::echo);
    private final String site = "http://127.0.0.1:" + FreePorts.take(1);
    private final String console = "http://127.0.0.1:" + cluster.nodes.port(0, "metrics");

    LoginTest() throws IOException {
        origin.start();
        Path file = Files.writeString(cluster.nodes.home().resolve("wiki.app"), """
        name: wiki
        gateway:
          listeners: {site: {address: "%s"}}
          services: {wiki: {endpoints: ["127.0.0.1:%d"]}}
          routes:
            - {match: {path: /admin}, service: wiki, guard: {login: {provider: company, roles: root}}}
            - {match: {path: /public}, service: wiki}
            - {match: {path: /cached}, service: wiki, cache: {strip-cookies: true}, guard: {login: {provider: company}}}
            - {service: wiki, guard: {login: {provider: company}, tokens: {roles: staff}}}
        """.formatted(
                        URI.create(site).getAuthority(), origin.getAddress().getPort()));
        cluster.commands.done("apply " + file + " --user root");
        Await.until(
                "the gateway listens",
                () -> cluster.http
                        .sendAsync(
                                HttpRequest.newBuilder(URI.create(site)).build(),
                                HttpResponse.BodyHandlers.discarding())
                        .handle((_, failure) -> failure == null)
                        .join());
    }

    /** Responds with the request's headers. The response for {@code /stream} never ends. */
    private static void echo(HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().set("Cache-Control", "max-age=600");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody()
                .write(Bytes.utf8(exchange.getRequestHeaders().entrySet().toString())
                        .array());
        exchange.getResponseBody().flush();
        if (!exchange.getRequestURI().getPath().equals("/stream")) {
            exchange.close();
        }
    }

    @AfterAll
    void stopOrigin() {
        origin.stop(0);
    }

    private String run(Terminal terminal, String line) {
        terminal.clear();
        terminal.execute(cluster.nodes.home(), line.split(" "));
        return terminal.out() + terminal.err();
    }

    private Terminal terminal(Path home) {
        Terminal terminal = new Terminal(cluster.nodes.components());
        terminal.set("HOME", home.toString());
        return terminal;
    }

    @Test
    void commands_use_a_login_until_the_logout_which_also_ends_the_printed_credentials(@TempDir Path home)
            throws IOException {
        Terminal terminal = terminal(home);
        assertThat(run(terminal, "login --device")).contains("ABCD", "Logged in as anna@example.org");
        run(terminal, "kv put team/color blue");
        assertThat(run(terminal, "kv get team/color")).contains("blue");
        assertThat(run(terminal, "kv get other")).contains("permission denied");
        assertThat(run(terminal, "kv get team/color --endpoints localhost:" + cluster.nodes.port(0, "client")))
                .as("the token goes to no other address")
                .contains("user name is empty");

        JsonNode variables = Json.read(run(terminal, "env -o json"));
        variables.forEachEntry((name, value) -> terminal.set(name, value.asText()));
        String token = variables.path("MERIDIAN_TOKEN").asText();
        assertThat(cluster.rolesOf(token)).containsExactly("staff");
        assertThat(run(terminal, "env")).contains("MERIDIAN_TOKEN").doesNotContain(token);

        assertThat(run(terminal, "logout")).contains("Logged out");
        assertThat(cluster.rolesOf(token)).isEmpty();
        cluster.commands.until("audit --of anna@example.org --user root", "(?s).*Auth/Logout.*");
    }

    @Test
    void a_saved_login_is_ignored_but_can_be_ended_without_access_control(@TempDir Path home) throws IOException {
        Terminal terminal = terminal(home);
        run(terminal, "login --device");
        String token =
                Json.read(run(terminal, "env -o json")).path("MERIDIAN_TOKEN").asText();
        cluster.commands.done("access off --user root");
        String created = run(terminal, "role create by-owner");
        run(terminal, "logout");
        cluster.commands.done("access on");
        assertThat(created).contains("Created");
        assertThat(cluster.rolesOf(token)).isEmpty();
    }

    @Test
    void only_the_session_of_an_administrator_creates_tokens_that_outlast_it() {
        cluster.addPerson("olga", "ops");
        String olga = cluster.logIn("olga");
        String anna = cluster.logIn("anna");
        assertThat(cluster.rolesOf(cluster.createToken(olga, "root"))).contains("root");
        assertThatThrownBy(() -> cluster.createToken(anna, "root")).hasMessageContaining("root role");
        assertThatThrownBy(() -> cluster.createToken(olga, "anna@example.org"))
                .hasMessageContaining("belongs to the identity provider");
        String derived = cluster.createToken(olga, null);
        assertThatThrownBy(() -> cluster.createToken(derived, "root")).hasMessageContaining("cannot create another");
    }

    @Test
    void revoking_the_token_of_a_session_ends_its_other_tokens() {
        String session = cluster.logIn("anna");
        String derived = cluster.createToken(session, null);
        cluster.commands.done("token revoke " + AccessKey.of(session).id() + " --user root");
        Await.await(List.of(), () -> cluster.rolesOf(derived));
    }

    @Test
    void an_external_user_has_no_password_and_no_roles_of_its_own() {
        cluster.logIn("anna");
        assertThat(cluster.nodes
                        .node(0)
                        .store()
                        .accounts()
                        .changePassword("anna@example.org", "secret")
                        .join())
                .isInstanceOf(Reply.Refused.class);
        assertThat(cluster.commands.fails("kv get team/color --user anna@example.org"))
                .contains("authentication failed");
        assertThat(cluster.commands.fails("user grant anna@example.org root --user root"))
                .contains("belongs to the identity provider");
    }

    @Test
    void two_visitors_of_a_site_cannot_have_one_name() {
        cluster.addPerson("vera", "staff");
        cluster.provider.people.put("double", Map.of("email", "vera@example.org", "groups", "staff"));
        assertThat(cluster.logInAt(site, "vera").statusCode()).isEqualTo(302);
        assertThat(cluster.logInAt(site, "double").body()).contains("belongs to another");
    }

    @Test
    void the_name_of_a_local_user_is_refused() {
        cluster.commands.pipe("secret\nsecret\n", "user", "create", "lea@example.org", "--user", "root");
        cluster.addPerson("lea", "staff");
        assertThatThrownBy(() -> cluster.logIn("lea")).hasMessageContaining("belongs to another user");
        assertThat(cluster.logInAt(site, "lea").body()).contains("belongs to another user");
    }

    @Test
    void the_name_of_another_person_is_refused() {
        cluster.logIn("anna");
        cluster.provider.people.put("impostor", Map.of("email", "anna@example.org", "groups", "staff"));
        assertThatThrownBy(() -> cluster.logIn("impostor")).hasMessageContaining("belongs to another user");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonce", "aud", "iss", "azp"})
    void an_id_token_with_a_wrong_claim_is_refused(String claim) {
        cluster.provider.people.put("wrong", Map.of("email", "wrong@example.org", "groups", "staff", claim, "other"));
        assertThatThrownBy(() -> cluster.logIn("wrong")).hasMessageMatching("The (ID|identity) token .*");
    }

    @Test
    void a_replayed_code_is_refused() {
        SsoApi.CodeLogin login = cluster.authorize("anna");
        cluster.send("", SsoApi.CODE, login);
        assertThatThrownBy(() -> cluster.send("", SsoApi.CODE, login)).hasMessageContaining("invalid_grant");
    }

    @Test
    void a_missing_state_and_that_of_another_browser_are_refused() throws Exception {
        JsonNode begun = beginAtConsole();
        String attempt = begun.path("attempt").asText();
        String query = returnToConsole(begun);
        assertThat(completeAtConsole(attempt, query.replaceFirst("&state=.*", ""))
                        .statusCode())
                .isEqualTo(403);
        assertThat(completeAtConsole("", query).statusCode()).isEqualTo(403);
        assertThat(completeAtConsole(beginAtConsole().path("attempt").asText(), query)
                        .body())
                .contains("lacks the state");
        assertThat(completeAtConsole(attempt, query).statusCode()).isEqualTo(200);
    }

    @Test
    void the_gateway_refuses_a_callback_that_was_begun_in_another_browser() {
        HttpResponse<String> begun = cluster.open(site, "");
        String callback = cluster.provider.authorize(location(begun), "anna");
        assertThat(cluster.open(callback, "").statusCode()).isEqualTo(403);
        String other = cookie(cluster.open(site, ""))
                .replaceFirst("[^=]*", cookie(begun).split("=", 2)[0]);
        assertThat(cluster.open(callback, other).body()).contains("lacks the state");
    }

    @Test
    void a_session_of_the_console_needs_both_its_cookie_and_its_key() throws Exception {
        JsonNode begun = beginAtConsole();
        HttpResponse<String> login = completeAtConsole(begun.path("attempt").asText(), returnToConsole(begun));
        String cookie = cookie(login);
        String[] both = {
            "Cookie",
            cookie,
            "X-Meridian-Session",
            Json.read(login.body()).path("sessionKey").asText()
        };

        assertThat(cluster.open(console + "/api/session", cookie).statusCode()).isEqualTo(401);
        assertThat(cluster.rolesOf(cookie.split("=", 2)[1])).isEmpty();
        assertThat(sendToConsole("GET", "session", "", both).body()).contains("anna@example.org");
        sendToConsole("DELETE", "session", "{}", both);
        assertThat(sendToConsole("GET", "session", "", both).statusCode()).isEqualTo(401);
    }

    private JsonNode beginAtConsole() throws IOException {
        HttpResponse<String> begun = cluster.open(console + "/api/sso/login?provider=company", "");
        assertThat(begun.headers().allValues("set-cookie")).isEmpty();
        return Json.read(begun.body());
    }

    /** Logs anna in at the provider, and returns the query with which the console's page is opened. */
    private String returnToConsole(JsonNode begun) {
        String callback = cluster.provider.authorize(begun.path("url").asText(), "anna");
        return location(cluster.open(callback, "")).replace("/console/#/sso?", "");
    }

    private HttpResponse<String> completeAtConsole(String attempt, String query) throws Exception {
        String body = Json.object().put("attempt", attempt).put("query", query).toString();
        return sendToConsole("POST", "sso/session", body, "Accept", "*/*");
    }

    private HttpResponse<String> sendToConsole(String method, String path, String body, String... headers)
            throws Exception {
        return cluster.http.send(
                HttpRequest.newBuilder(URI.create(console + "/api/" + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .headers("Content-Type", "application/json", "X-Meridian-Console", "1")
                        .headers(headers)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://evil.example",
                "//evil.example",
                "/%5Cevil.example",
                "/%09/evil.example",
                "javascript:alert(1)"
            })
    void an_open_redirect_is_refused(String target) {
        assertThat(cluster.open(console + "/api/sso/login?provider=company&to=" + target, "")
                        .body())
                .contains("only to a path of this site");
    }

    @Test
    void the_gateway_returns_only_to_its_own_site() {
        assertThat(location(cluster.logInAt(site + "/page?a=1", "anna"))).isEqualTo("/page?a=1");
        assertThat(location(cluster.logInAt(site + "//evil.example", "anna"))).doesNotStartWith("//");
    }

    @Test
    void the_origin_gets_the_identity_but_neither_the_session_nor_forged_headers() {
        String cookie = cookie(cluster.logInAt(site, "anna"));
        assertThat(cluster.open(site, "theme=dark; " + cookie).body())
                .contains("X-forwarded-user=[anna@example.org]", "X-forwarded-groups=[staff]", "Cookie=[theme=dark]")
                .doesNotContain("forged");
        assertThat(cluster.open(site + "/public", "theme=dark; " + cookie).body())
                .as("a route without a login")
                .contains("Cookie=[theme=dark]");
        assertThat(cluster.open(site + "/admin", cookie).statusCode()).isEqualTo(403);
        assertThat(cluster.open(site.replace("127.0.0.1", "localhost"), cookie).statusCode())
                .as("at another host")
                .isEqualTo(302);
    }

    @Test
    void the_cache_does_not_share_responses_between_people() {
        cluster.addPerson("ben", "staff");
        for (String person : List.of("anna", "ben")) {
            assertThat(cluster.open(site + "/cached", cookie(cluster.logInAt(site, person)))
                            .body())
                    .contains(person + "@example.org");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cookie", "Authorization"})
    @Timeout(50)
    void an_open_response_ends_with_its_session(String header) throws IOException, InterruptedException {
        cluster.addPerson("sam", "staff");
        String credentials =
                header.equals("Cookie") ? cookie(cluster.logInAt(site, "sam")) : "Bearer " + cluster.logIn("sam");
        HttpResponse<InputStream> stream = cluster.http.send(
                HttpRequest.newBuilder(URI.create(site + "/stream"))
                        .header(header, credentials)
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
        assertThat(stream.statusCode()).isEqualTo(200);
        cluster.commands.done("sso session delete sam@example.org --user root");
        assertThatThrownBy(stream.body()::readAllBytes).isInstanceOf(IOException.class);
    }

    @Test
    void instances_of_a_workload_share_a_token() {
        String token = cluster.exchange(cluster.provider.token(Map.of("groups", "staff", "jti", "1")))
                .token();
        assertThat(cluster.rolesOf(token)).containsExactly("staff");
        assertThat(cluster.exchange(cluster.provider.token(Map.of("groups", "staff", "jti", "2")))
                        .token())
                .isEqualTo(token);
        assertThatThrownBy(() -> cluster.exchange(cluster.provider.token(Map.of("groups", "staff", "azp", "client"))))
                .as("a person's access token")
                .hasMessageContaining("issued to a person");
    }

    @Test
    void sts_gives_an_access_key_for_an_identity_token() throws IOException {
        assertThat(assumeRole(cluster.provider.token(Map.of("groups", "staff"))))
                .contains("<SecretAccessKey>");
        assertThat(assumeRole(cluster.provider.token(Map.of()))).contains("<Code>AccessDenied</Code>", "No rule");
        assertThat(assumeRole(cluster.provider.token(Map.of("groups", "staff")) + "&Policy=x"))
                .contains("not supported");
    }

    private String assumeRole(String token) throws IOException {
        return Bytes.wrap(new HttpCall(
                                "POST", "http://127.0.0.1:" + cluster.nodes.port(0, "files"), Duration.ofMinutes(1))
                        .body(
                                "application/x-www-form-urlencoded",
                                Bytes.utf8("Action=AssumeRoleWithWebIdentity&WebIdentityToken=" + token)
                                        .array())
                        .open(Optional.empty())
                        .bytes())
                .toUtf8();
    }

    @Test
    void the_client_secret_is_never_shown() {
        assertThat(cluster.commands.done("sso provider show company --user root"))
                .contains("client-id")
                .doesNotContain("hush");
    }
}
