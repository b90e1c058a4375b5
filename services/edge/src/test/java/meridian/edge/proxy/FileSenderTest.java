package meridian.edge.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.edge.Gateway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("node")
class FileSenderTest {
    private static Gateway serving(Path folder) {
        return Gateways.of("""
                listeners: {web: {address: "127.0.0.1:0"}}
                routes: [{files: {folder: "%s"}}]
                """.formatted(folder));
    }

    @Test
    void a_large_file_is_served_intact_repeatedly(@TempDir Path folder) throws Exception {
        String content = IntStream.range(0, 300_000).mapToObj(i -> i + "\n").collect(Collectors.joining());
        Files.writeString(folder.resolve("numbers"), content);
        try (Gateway gateway = serving(folder);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            for (int i = 0; i < 5; i++) {
                client.send("GET /numbers HTTP/1.1\nHost: a\n\n");
                String response = client.hearMessage();
                assertThat(response.substring(response.indexOf("\n\n") + 2).equals(content))
                        .as("the content is that of the file")
                        .isTrue();
            }
        }
    }

    /** Between the two gateways. */
    @ParameterizedTest
    @ValueSource(strings = {"http1", "http2"})
    void a_head_request_gets_the_file_length(String protocol, @TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("digits"), "0123456789");
        try (Gateway behind = serving(folder);
                Gateway gateway =
                        Gateways.of("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        services: {files: {endpoints: ["127.0.0.1:%d"], protocol: %s}}
                        routes: [{service: files}]
                        """.formatted(behind.address("web").getPort(), protocol));
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("HEAD /digits HTTP/1.1\nHost: a\n\n");
            assertThat(client.hearHead()).startsWith("HTTP/1.1 200 ").containsIgnoringCase("\ncontent-length: 10\n");
            client.send("HEAD /missing HTTP/1.1\nHost: a\n\n");
            assertThat(client.hearHead()).startsWith("HTTP/1.1 404 ").containsIgnoringCase("\ncontent-length: 16\n");
        }
    }

    @Test
    void a_not_modified_response_does_not_report_length_zero(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("digits"), "0123456789");
        try (Gateway gateway = serving(folder);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET /digits HTTP/1.1\nHost: a\nIf-None-Match: *\n\n");
            assertThat(client.hearHead()).startsWith("HTTP/1.1 304 ").doesNotContainIgnoringCase("content-length");
            client.send("GET /digits HTTP/1.1\nHost: a\n\n");
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ").endsWith("0123456789");
        }
    }

    @Test
    void a_date_that_is_too_long_is_ignored(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("digits"), "0123456789");
        try (Gateway gateway = serving(folder);
                Conversation client = Conversation.with(gateway.address("web").getPort())) {
            client.send("GET /digits HTTP/1.1\nHost: a\nIf-Modified-Since: " + "a".repeat(65) + "\n\n");
            assertThat(client.hearMessage()).startsWith("HTTP/1.1 200 ");
        }
    }
}
