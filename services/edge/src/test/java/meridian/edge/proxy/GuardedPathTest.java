package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Locale;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guarded path is guarded in any spelling and with any protocol. */
@Tag("node")
class GuardedPathTest {
    /** From passlib's documentation: of "password". */
    private static final String HASH =
            "$pbkdf2-sha256$6400$.6UI/S.nXIk8jcbdHx3Fhg$98jZicV16ODfEsEZeYPGHU3kbrUrvUEXOPimVSQDD44";

    private static final String CREDENTIALS =
            Base64.getEncoder().encodeToString("anna:password".getBytes(StandardCharsets.UTF_8));

    @TempDir
    Path folder;

    private Gateway gateway(Origin origin, String http) throws IOException {
        Path users = Files.writeString(folder.resolve("users.txt"), "anna:" + HASH + "\n");
        return Gateways.of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s"]}}
                http: {%s}
                routes:
                  - match: {path: "/admin/*"}
                    service: api
                    guard: {basic: {users: "%s", user-header: X-User}}
                  - service: api
                """.formatted(origin.address(), http, users));
    }

    private static Origin telling() throws IOException {
        return new Origin(exchange -> Origin.send(
                exchange,
                200,
                exchange.getRequestURI() + " for "
                        + exchange.getRequestHeaders().getFirst("X-User")));
    }

    private static String respond(Gateway gateway, String request) throws IOException {
        try (Conversation client = Conversation.with(gateway.address("web").getPort())) {
            return client.send(request).hearMessage();
        }
    }

    private static String get(String path, String headers) {
        return "GET " + path + " HTTP/1.1\nHost: a\n" + headers + "\n";
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/admin/secret.txt",
                "//admin/secret.txt",
                "/%2fadmin/secret.txt",
                "/%2Fadmin%2Fsecret.txt",
                "/x/..%2fadmin/secret.txt",
                "/x/%2e%2e%2fadmin/secret.txt",
                "/x//../admin/secret.txt",
                "/x/..%5Cadmin/secret.txt",
                "/%61dmin/secret.txt",
                "http://a//admin/secret.txt"
            })
    void another_spelling_of_the_path_does_not_bypass_the_guard(String path) throws IOException {
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "")) {
            assertThat(respond(gateway, get(path, ""))).startsWith("HTTP/1.1 401 ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a%2fb//c?d=%2F/", "/wiki/a%5Cb", "/%7Eanna", "/files/..%2Fa", "/r/https://example.org/"})
    void the_origin_gets_the_path_as_the_client_has_sent_it(String path) throws IOException {
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "")) {
            assertThat(respond(gateway, get(path, ""))).endsWith("\n" + path + " for null");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/admin/..%2Fa",
                "/admin/%2e%2e%5Ca",
                "/admin%2F..%2Fa",
                "//admin/..%2fa",
                "//x/admin/a",
                "/\\x/admin/a",
                "/x\\..\\\\admin\\\\..\\a"
            })
    void a_path_that_the_origin_may_read_as_a_guarded_one_is_refused(String path) throws IOException {
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "")) {
            assertThat(respond(gateway, get(path, "")))
                    .startsWith("HTTP/1.1 400 ")
                    .contains("has a guard");
        }
    }

    @Test
    void with_merged_slashes_the_origin_gets_the_path_by_which_the_request_was_routed() throws IOException {
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "slashes: merge")) {
            assertThat(respond(gateway, get("/a%2Fb//c?d=%2F/", ""))).endsWith("/a/b/c?d=%2F/ for null");
            assertThat(respond(gateway, get("/a%5Cb", ""))).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void slashes_and_parameters_are_handled_as_configured() throws IOException {
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "slashes: keep, path-parameters: false")) {
            assertThat(respond(gateway, get("/a%2Fb//c", ""))).endsWith("/a%2Fb//c for null");
            assertThat(respond(gateway, get("/admin;x/secret.txt", ""))).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void a_parameter_is_refused_although_the_normal_form_lacks_it() throws IOException {
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "path-parameters: false")) {
            assertThat(respond(gateway, get("/admin;%2F..%2Fx/secret.txt", ""))).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    void a_client_cannot_strip_its_identity_by_a_connection_header() throws IOException {
        String login = "Authorization: Basic " + CREDENTIALS + "\n";
        try (Origin origin = telling();
                Gateway gateway = gateway(origin, "")) {
            assertThat(respond(gateway, get("/admin/a", login + "Connection: Authorization\n")))
                    .endsWith("/admin/a for anna");
            assertThat(respond(gateway, get("/admin/a", login + "Connection: keep-alive\nConnection: X-User\n")))
                    .endsWith("/admin/a for anna");
        }
    }

    /** An origin that upgraded to HTTP/2 would then serve anything on that connection. */
    @Test
    void an_upgrade_to_another_http_version_is_not_forwarded() throws IOException {
        try (RawOrigin origin = new RawOrigin(gateway -> {
                    String head = gateway.hearHead();
                    gateway.send("HTTP/1.1 200 OK\nContent-Length: 3\n\n"
                            + (head.toLowerCase(Locale.ROOT).contains("upgrade") ? "yes" : "no!"));
                });
                Gateway gateway = Gateways.silent(origin.address())) {
            String both =
                    "Connection: Upgrade, HTTP2-Settings\nUpgrade: websocket\nUpgrade: h2c\nHTTP2-Settings: AAMAAABk\n";
            assertThat(respond(gateway, get("/", both))).endsWith("no!");
        }
    }
}
