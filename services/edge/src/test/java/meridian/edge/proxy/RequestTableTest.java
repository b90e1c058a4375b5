package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Request smuggling attempts. Another request follows each immediately, and both gateway and origin must find its
 * start.
 */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestTableTest {
    private static final String NEXT = "GET /next HTTP/1.1\r\nHost: a\r\n\r\n";

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private RawOrigin origin;
    private Gateway gateway;

    static List<Case> requests() throws IOException {
        return Case.in("requests.txt");
    }

    @BeforeAll
    void start() throws IOException {
        origin = new RawOrigin(this::record);
        gateway = Gateways.silent(origin.address());
    }

    @AfterAll
    void stop() throws IOException {
        gateway.close();
        origin.close();
    }

    @BeforeEach
    void forget() {
        seen.clear();
    }

    /** Incomplete requests are not recorded. */
    private void record(Conversation connection) throws IOException {
        PlainReader reader = connection.reader();
        for (String request = reader.message(true); !request.isEmpty(); request = reader.message(true)) {
            seen.add(Case.signs(request));
            connection.send("HTTP/1.1 200 OK\nFor: " + request.split(" ", 3)[1] + "\nContent-Length: 0\n\n");
        }
    }

    @ParameterizedTest
    @MethodSource("requests")
    void a_request_is_unambiguous_or_refused(Case request) throws IOException {
        try (Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.sayExactly(Case.bytes(request.sent()) + NEXT);
            String response = client.hearMessage();
            if (request.isRefused()) {
                assertThat(response).startsWith("HTTP/1.1 " + request.expected() + " ");
                assertThat(client.hearRest()).isEmpty();
                askNext();
                assertThat(seen).containsExactly(Case.signs(NEXT));
            } else {
                assertThat(response).startsWith("HTTP/1.1 200 ");
                if (response.contains("connection: close")) {
                    assertThat(client.hearRest()).isEmpty();
                    askNext();
                } else {
                    assertThat(client.hearMessage()).contains("For: /next");
                }
                assertThat(seen).containsExactly(expected(request), Case.signs(NEXT));
            }
        }
    }

    private static String expected(Case request) throws IOException {
        if (!request.expected().equals("same")) {
            return request.expected();
        }
        byte[] sent = Case.bytes(request.sent()).getBytes(StandardCharsets.ISO_8859_1);
        return Case.signs(new PlainReader(new ByteArrayInputStream(sent)).message(true));
    }

    private void askNext() throws IOException {
        try (Conversation client = Conversation.with(gateway.address("web").getPort())) {
            assertThat(client.sayExactly(NEXT).hearMessage()).contains("For: /next");
        }
    }
}
