package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.server.PrivateNetwork;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointProbeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Test
    void a_connection_is_enough_for_tcp() throws IOException {
        Address address;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new Address("127.0.0.1", socket.getLocalPort());
            assertThatCode(() -> request("{health: {by: tcp}}", address, TIMEOUT))
                    .doesNotThrowAnyException();
        }
        assertThatThrownBy(() -> request("{health: {by: tcp}}", address, TIMEOUT))
                .hasMessageContaining("refused");
    }

    @Test
    void an_endpoint_that_accepts_but_never_responds_is_unhealthy() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Address address = new Address("127.0.0.1", socket.getLocalPort());
            assertThatThrownBy(() -> request("{health: {}}", address, Duration.ofMillis(50)))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void an_http_check_matches_status_and_text() {
        try (Origin origin = Origin.http1(EndpointProbeTest::respond)) {
            assertThatCode(() -> request("{health: {path: /up, host: me, text: fine}}", origin.address(), TIMEOUT))
                    .doesNotThrowAnyException();
            assertThatThrownBy(() -> request("{health: {path: /down}}", origin.address(), TIMEOUT))
                    .hasMessage("it answered 500 to /down");
            assertThatThrownBy(() -> request("{health: {path: /up, text: great}}", origin.address(), TIMEOUT))
                    .hasMessage("its answer to /up has no 'great' in it");
            assertThatCode(() -> request("{health: {path: /down, statuses: 500}}", origin.address(), TIMEOUT))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void a_long_page_is_as_good_as_a_short_one() {
        Origin.Said page = new Origin.Said(HttpResponseStatus.OK, "begin" + "-".repeat(200_000));
        try (Origin http1 = Origin.http1(_ -> page);
                Origin http2 = Origin.http2(_ -> page)) {
            for (String text : new String[] {"", "text: begin"}) {
                assertThatCode(() -> request("{health: {" + text + "}}", http1.address(), TIMEOUT))
                        .doesNotThrowAnyException();
                assertThatCode(() -> request("{protocol: http2, health: {" + text + "}}", http2.address(), TIMEOUT))
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void an_http2_endpoint_is_checked_over_http2() {
        try (Origin origin = Origin.http2(EndpointProbeTest::respond)) {
            String http2 = "{protocol: http2, health: {path: ";
            assertThatCode(() -> request(http2 + "/up, text: fine}}", origin.address(), TIMEOUT))
                    .doesNotThrowAnyException();
            assertThatThrownBy(() -> request(http2 + "/down}}", origin.address(), TIMEOUT))
                    .hasMessage("it answered 500 to /down");
            assertThatThrownBy(() -> request("{health: {}}", origin.address(), TIMEOUT))
                    .isInstanceOf(IOException.class);
        }
    }

    private static Origin.Said respond(FullHttpRequest request) {
        assertThat(request.headers().get(HttpHeaderNames.HOST)).isNotBlank();
        return request.uri().equals("/up")
                ? new Origin.Said(HttpResponseStatus.OK, "all is fine")
                : new Origin.Said(HttpResponseStatus.INTERNAL_SERVER_ERROR, "");
    }

    @Test
    void certificates_are_checked(@TempDir Path folder) throws Exception {
        try (Origin origin = Origin.secure(folder, EndpointProbeTest::respond)) {
            String trusting = "tls: {trust: " + folder.resolve("certificate.pem") + ", name: origin.test}";
            assertThatCode(() -> request("{" + trusting + ", health: {path: /up}}", origin.address(), TIMEOUT))
                    .doesNotThrowAnyException();
            assertThatThrownBy(() -> request("{tls: {}, health: {path: /up}}", origin.address(), TIMEOUT))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> request(
                            "{" + trusting.replace("origin.test", "other.test") + ", health: {path: /up}}",
                            origin.address(),
                            TIMEOUT))
                    .isInstanceOf(IOException.class);
            assertThatCode(() -> request("{tls: {verify: false}, health: {path: /up}}", origin.address(), TIMEOUT))
                    .doesNotThrowAnyException();
        }
    }

    /** Health checks run for years, and certificates expire. */
    @Test
    void renewed_files_count_from_the_next_check_on(@TempDir Path folder) throws Exception {
        Origin.secure(folder, EndpointProbeTest::respond).close();
        ServiceConfig config = Services.config(
                "{tls: {trust: " + folder.resolve("certificate.pem") + ", name: origin.test}, health: {path: /up}}");
        EndpointProbe probe =
                new EndpointProbe(config.health().orElseThrow(), config, PrivateNetwork.NONE, Machine.ticker());
        try (Origin renewed = Origin.secure(folder, EndpointProbeTest::respond)) {
            assertThatThrownBy(() -> probe.request(renewed.address(), TIMEOUT)).isInstanceOf(IOException.class);
            assertThatCode(() -> probe.request(renewed.address(), TIMEOUT)).doesNotThrowAnyException();
        }
    }

    @Test
    void a_grpc_check_reports_the_serving_status() {
        try (Origin origin = Origin.grpcHealth("shop")) {
            assertThatCode(() -> request("{health: {by: grpc, grpc-service: shop}}", origin.address(), TIMEOUT))
                    .doesNotThrowAnyException();
            assertThatThrownBy(() -> request("{health: {by: grpc, grpc-service: closed}}", origin.address(), TIMEOUT))
                    .hasMessage("it says that it is not serving (2)");
            assertThatThrownBy(() -> request("{health: {by: grpc}}", origin.address(), TIMEOUT))
                    .hasMessage("it answered HTTP 200 and gRPC status 5");
        }
    }

    private static void request(String yaml, Address address, Duration timeout) throws IOException {
        ServiceConfig config = Services.config(yaml);
        new EndpointProbe(config.health().orElseThrow(), config, PrivateNetwork.NONE, Machine.ticker())
                .request(address, timeout);
    }
}
