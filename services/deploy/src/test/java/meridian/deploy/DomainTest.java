package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import meridian.base.Bytes;
import meridian.server.AdminRequest;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A gateway with a domain and HTTPS, whose certificate authority cannot be reached. The stage {@code set-up} has one that can. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DomainTest {
    private final int port = FreePorts.take(2);
    private AppCluster app;
    private String applied;

    @BeforeAll
    void deploy() {
        app = new AppCluster(TestCluster.inRegions("eu"), "", "", """
                {default-listener: "127.0.0.1:%d", domain: apps.invalid, https: {listen: "127.0.0.1:%d", directory: "https://127.0.0.1:4/"}}
                """.formatted(port, port + 1));
        applied = app.deploy("one", AppCluster.web(""));
    }

    @AfterAll
    void stop() {
        if (app != null) {
            app.close();
        }
    }

    /** Returns the whole response. */
    private String request(boolean secure, String line, String host, String... headers) {
        try {
            SSLContext unverified = SSLContext.getInstance("TLS");
            unverified.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            try (Socket socket = secure
                    ? unverified.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port + 1)
                    : new Socket(InetAddress.getLoopbackAddress(), port)) {
                String head = line + " HTTP/1.1\r\nConnection: close\r\nHost: " + host + "\r\n"
                        + Stream.of(headers).map(each -> each + "\r\n").collect(Collectors.joining());
                socket.getOutputStream().write(Bytes.utf8(head + "\r\n").array());
                return Bytes.wrap(socket.getInputStream().readAllBytes()).toUtf8();
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_route_without_a_host_gets_the_name_of_its_application() {
        assertThat(applied)
                .contains("shop.apps.invalid has no certificate yet")
                .contains("https://shop.apps.invalid:" + (port + 1) + "/\n");
        assertThat(app.commands.done("app show shop")).contains("web: https://shop.apps.invalid:" + (port + 1));
        assertThat(request(true, "GET /", "shop.apps.invalid")).startsWith("HTTP/1.1 200");
        assertThat(request(true, "GET /", "other.apps.invalid")).startsWith("HTTP/1.1 404");
    }

    @Test
    void http_is_redirected_with_its_path_and_its_query() {
        assertThat(request(false, "GET /a?b=c", "shop.apps.invalid"))
                .startsWith("HTTP/1.1 307")
                .contains("https://shop.apps.invalid:" + (port + 1) + "/a?b=c");
    }

    @Test
    void the_status_says_that_dns_has_no_record() {
        app.commands.until("doctor", "DNS has no record for shop.apps.invalid");
    }

    @Test
    void the_console_is_served_but_not_its_data_without_a_login_nor_the_metrics() {
        String host = "console.apps.invalid:" + (port + 1);
        assertThat(request(true, "GET /console/", host, "Origin: https://" + host))
                .startsWith("HTTP/1.1 200");
        assertThat(request(true, "GET /console/", host, "Origin: https://shop.apps.invalid"))
                .contains("Cross-site");
        assertThat(request(true, "GET /api/keys", host)).contains("requires access control");
        for (String path :
                List.of("/metrics", "/status", "/api/../metrics", "/api/%2e%2e/metrics", "/console/..%2fmetrics")) {
            assertThat(request(true, "GET " + path, host)).as(path).startsWith("HTTP/1.1 4");
        }
    }

    @Test
    void another_program_of_the_machine_cannot_name_a_client() {
        Http.get(app.cluster.port(0, "metrics"), "/api/keys", AdminRequest.VIA_GATEWAY, "secret 192.0.2.7 localhost");

        assertThat(app.commands.done("audit --refused"))
                .contains("Console/GET /api/keys")
                .doesNotContain("192.0.2.7");
    }

    @Test
    void an_application_cannot_take_the_name_of_the_console_or_of_another() {
        for (String taken : List.of("console", "shop")) {
            Path file = app.write(
                    "other.app",
                    "name: other\nservices: {web: {%s, route: %s.apps.invalid/login}}"
                            .formatted(AppCluster.SERVER, taken));
            assertThat(app.commands.fails("apply " + file)).contains(taken + ".apps.invalid is the name of the");
        }
    }
}
