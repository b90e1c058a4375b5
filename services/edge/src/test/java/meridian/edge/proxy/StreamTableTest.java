package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import meridian.edge.Gateway;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** HTTP/2 requests whose meaning would change in a naive translation to HTTP/1.1. */
@Tag("node")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StreamTableTest {
    private static final String USUAL = ":method: GET⏎:scheme: http⏎:path: /⏎:authority: a";
    private static final int FRAME_MAX = 16_384;

    private final List<String> seen = new CopyOnWriteArrayList<>();
    private RawOrigin origin;
    private Gateway gateway;

    static List<Case> streams() throws IOException {
        return Case.in("streams.txt");
    }

    @BeforeAll
    void start() throws IOException {
        origin = new RawOrigin(connection -> {
            PlainReader reader = connection.reader();
            for (String request = reader.message(true); !request.isEmpty(); request = reader.message(true)) {
                seen.add(Case.signs(request));
                connection.send("HTTP/1.1 200 OK\nContent-Length: 0\n\n");
            }
        });
        gateway = Gateways.silent(origin.address());
    }

    @AfterAll
    void stop() throws IOException {
        gateway.close();
        origin.close();
    }

    @ParameterizedTest
    @MethodSource("streams")
    void a_stream_becomes_one_request_or_is_refused(Case request) throws Exception {
        seen.clear();
        try (Streams client = Streams.with(gateway.address("web").getPort())) {
            request(client, request.sent().replace("usual", USUAL).split("⏎⏎", 3));
            String received = client.receive(1);
            if (request.expected().contains("HTTP/1.1")) {
                assertThat(received).isEqualTo("200");
                assertThat(seen).containsExactly(request.expected());
            } else {
                assertThat(received).endsWith(request.expected());
                assertThat(seen).isEmpty();
            }
        }
    }

    private static void request(Streams client, String... parts) throws IOException {
        byte[] head = block(parts[0]);
        byte[] body = Case.bytes(parts[1]).getBytes(StandardCharsets.ISO_8859_1);
        boolean hasTrailers = parts.length > 2;
        int end = body.length == 0 && !hasTrailers ? Streams.END_STREAM : 0;
        int first = Math.min(head.length, FRAME_MAX);
        client.send(
                Http2FrameTypes.HEADERS,
                end | (first == head.length ? Streams.END_HEADERS : 0),
                1,
                Arrays.copyOf(head, first));
        for (int at = first; at < head.length; at += FRAME_MAX) {
            int next = Math.min(head.length, at + FRAME_MAX);
            client.send(
                    Http2FrameTypes.CONTINUATION,
                    next == head.length ? Streams.END_HEADERS : 0,
                    1,
                    Arrays.copyOfRange(head, at, next));
        }
        if (body.length > 0) {
            client.send(Http2FrameTypes.DATA, hasTrailers ? 0 : Streams.END_STREAM, 1, body);
        }
        if (hasTrailers) {
            client.send(Http2FrameTypes.HEADERS, Streams.END_STREAM | Streams.END_HEADERS, 1, block(parts[2]));
        }
    }

    /** A name ends at the last colon before a space, so that it can have one in it. */
    private static byte[] block(String headers) {
        return Streams.headers(Arrays.stream(headers.split("⏎"))
                .flatMap(header -> {
                    int colon = header.indexOf(": ", header.startsWith(": ") ? 0 : 1);
                    return List.of(Case.bytes(header.substring(0, colon)), Case.bytes(header.substring(colon + 2)))
                            .stream();
                })
                .toArray(String[]::new));
    }
}
