package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file is complete once the gateway is closed. */
@Tag("node")
class AccessLogTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    private HttpServer origin;

    @BeforeEach
    void start() throws IOException {
        origin = RunningGateway.origin("origin");
    }

    @AfterEach
    void stop() {
        origin.stop(0);
    }

    private String endpoint() {
        return "127.0.0.1:" + origin.getAddress().getPort();
    }

    private String config(String log) {
        return """
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {api: {endpoints: ["%s"]}}
                routes: [{service: api, name: all}]
                access-log: %s
                """.formatted(endpoint(), log);
    }

    private List<String> lines(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file));
    }

    private JsonNode onlyLine() throws IOException {
        assertThat(lines("access.log")).hasSize(1);
        return JSON.readTree(lines("access.log").getFirst());
    }

    @Test
    void a_request_is_logged_as_a_json_object() throws Exception {
        try (RunningGateway gateway = new RunningGateway(folder, config("{file: access.log}"))) {
            gateway.get("/lost?a=%22");
        }
        JsonNode line = onlyLine();
        assertThat(line.path("client").asText()).isEqualTo("127.0.0.1");
        assertThat(line.path("listener").asText()).isEqualTo("web");
        assertThat(line.path("method").asText()).isEqualTo("GET");
        assertThat(line.path("uri").asText()).isEqualTo("/lost?a=%22");
        assertThat(line.path("userAgent").asText()).isEqualTo("a \"test\"");
        assertThat(line.path("route").asText()).isEqualTo("all");
        assertThat(line.path("service").asText()).isEqualTo("api");
        assertThat(line.path("endpoint").asText()).isEqualTo(endpoint());
        assertThat(line.path("status").asInt()).isEqualTo(404);
        assertThat(line.path("bytesOut").asLong()).isEqualTo("origin".length());
        assertThat(line.path("result").asText()).isEqualTo("complete");
    }

    @Test
    void a_request_is_logged_in_the_combined_format() throws Exception {
        try (RunningGateway gateway = new RunningGateway(folder, config("{file: access.log, format: combined}"))) {
            gateway.get("/lost");
        }
        assertThat(lines("access.log"))
                .singleElement()
                .asString()
                .matches("127\\.0\\.0\\.1 - - \\[\\d\\d/\\w{3}/\\d{4}:\\d\\d:\\d\\d:\\d\\d \\+0000]"
                        + " \"GET /lost HTTP/1\\.1\" 404 6 \"\" \"a \\\\\"test\\\\\"\" api " + endpoint() + " \\d+");
    }

    @Test
    void another_file_takes_over_with_the_next_request() throws Exception {
        try (RunningGateway gateway = new RunningGateway(folder, config("{file: access.log}"))) {
            gateway.get("/one");
            gateway.apply(folder, config("{file: other.log}"));
            gateway.get("/two");
        }
        assertThat(lines("access.log")).singleElement().asString().contains("/one");
        assertThat(lines("other.log")).singleElement().asString().contains("/two");
    }

    @Test
    void the_previous_file_stays_if_the_new_one_cannot_be_written() throws Exception {
        try (RunningGateway gateway = new RunningGateway(folder, config("{file: access.log}"))) {
            assertThatThrownBy(() -> gateway.apply(folder, config("{file: access.log/other.log}")))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("other.log");
            gateway.get("/one");
        }
        assertThat(onlyLine().path("uri").asText()).isEqualTo("/one");
    }

    @Test
    void a_relayed_connection_has_a_line_with_its_bytes() throws Exception {
        try (RunningGateway gateway = new RunningGateway(folder, relaying("tcp", endpoint()));
                Socket client = new Socket(
                        InetAddress.getLoopbackAddress(),
                        gateway.address("relay").getPort())) {
            client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .endsWith("origin");
        }
        JsonNode line = onlyLine();
        assertThat(line.path("listener").asText()).isEqualTo("relay");
        assertThat(line.path("endpoint").asText()).isEqualTo(endpoint());
        assertThat(line.path("status").asInt()).isEqualTo(200);
        assertThat(line.path("bytesIn").asLong()).isEqualTo("GET / HTTP/1.0\r\n\r\n".length());
        assertThat(line.path("bytesOut").asLong()).isGreaterThan("origin".length());
        assertThat(line.has("method")).isFalse();
    }

    @Test
    void each_endpoint_that_could_not_be_reached_has_a_line() throws Exception {
        String absent = absent();
        try (RunningGateway gateway = new RunningGateway(folder, relaying("tcp", absent));
                Socket client = new Socket(
                        InetAddress.getLoopbackAddress(),
                        gateway.address("relay").getPort())) {
            assertThat(client.getInputStream().read()).isNegative();
        }
        List<Integer> statuses = new ArrayList<>();
        for (String line : lines("access.log")) {
            statuses.add(JSON.readTree(line).path("status").asInt());
        }
        assertThat(statuses).isNotEmpty().containsOnly(502);
    }

    @Test
    void the_datagrams_of_a_client_have_a_line() throws Exception {
        try (DatagramSocket echo = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                DatagramSocket client = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            try (RunningGateway gateway =
                    new RunningGateway(folder, relaying("udp", "127.0.0.1:" + echo.getLocalPort()))) {
                client.send(new DatagramPacket(new byte[7], 7, gateway.address("relay")));
                DatagramPacket packet = new DatagramPacket(new byte[100], 100);
                echo.receive(packet);
                echo.send(packet);
                client.receive(packet);
            }
        }
        JsonNode line = onlyLine();
        assertThat(line.path("status").asInt()).as(line::toString).isEqualTo(200);
        assertThat(line.path("bytesIn").asLong()).isEqualTo(7);
        assertThat(line.path("bytesOut").asLong()).isEqualTo(7);
    }

    private static String relaying(String protocol, String endpoint) {
        return """
                listeners: {relay: {address: "127.0.0.1:0", protocol: %s, service: db}}
                services: {db: {endpoints: ["%s"]}}
                access-log: {file: access.log}
                """.formatted(protocol, endpoint);
    }

    /** An address without a listener. */
    private static String absent() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
