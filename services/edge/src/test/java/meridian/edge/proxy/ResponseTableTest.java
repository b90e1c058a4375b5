package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ambiguous responses. After each, the client sends another request, and must get exactly its response. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResponseTableTest {
    private static final String NEXT = "GET /next HTTP/1.1\nHost: a\n\n";
    private static final String CLOSES = "✂";

    private volatile Case current = new Case("", "", "", "");
    private RawOrigin origin;
    private Gateway gateway;

    static List<Case> responses() throws IOException {
        return Case.in("answers.txt");
    }

    @BeforeAll
    void start() throws IOException {
        origin = new RawOrigin(this::respond);
        gateway = Gateways.silent(origin.address());
    }

    @AfterAll
    void stop() throws IOException {
        gateway.close();
        origin.close();
    }

    private void respond(Conversation connection) throws IOException {
        for (String head = connection.hearHead(); !head.isEmpty(); head = connection.hearHead()) {
            if (head.startsWith("GET /next")) {
                connection.send("HTTP/1.1 200 OK\nContent-Length: 4\n\nnext");
            } else {
                String response = current.sent();
                connection.sayExactly(Case.bytes(response.replace(CLOSES, "")));
                if (response.endsWith(CLOSES)) {
                    return;
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("responses")
    void a_response_is_unambiguous_or_refused(Case response) throws IOException {
        current = response;
        boolean isHead = response.name().startsWith("HEAD");
        try (Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send((isHead ? "HEAD" : "POST") + " / HTTP/1.1\nHost: a\n\n" + NEXT);
            PlainReader reader = client.reader();
            String received = reader.message(!isHead);
            while (received.startsWith("HTTP/1.1 1")) {
                received += reader.message(true);
                if (received.contains("HTTP/1.1 2")) {
                    break;
                }
            }
            if (response.isRefused()) {
                assertThat(received).startsWith("HTTP/1.1 " + response.expected() + " ");
            } else {
                String expected = response.expected().equals("same") ? response.sent() : response.expected();
                assertThat(Case.signs(received)).isEqualTo(expected);
            }
            assertThat(reader.message(true)).endsWith("next");
        }
    }

    @Test
    void endless_response_heads_are_cut_off() throws IOException {
        current = new Case("", "", "HTTP/1.1 103 Early Hints⏎⏎".repeat(1000), "");
        try (Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET / HTTP/1.1\nHost: a\n\n");
            String received = client.hearHead();
            int hints = 0;
            while (received.startsWith("HTTP/1.1 103 ")) {
                hints++;
                received = client.hearHead();
            }
            assertThat(hints).isLessThan(100);
            assertThat(received).startsWith("HTTP/1.1 502 ");
        }
    }
}
