package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
@Timeout(60)
class GatewayFileTest {
    private final HttpClient client = HttpClient.newHttpClient();
    private Path file;
    private GatewayFile followed;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        file = folder.resolve("edge.yaml");
        Files.writeString(file, saying("one"));
        followed = GatewayFile.follow(file, GatewayContext.alone());
    }

    @AfterEach
    void stop() {
        followed.close();
        client.close();
    }

    private static String saying(String text) {
        return """
                listeners: {web: {address: "127.0.0.1:0"}}
                routes: [{answer: {text: "%s"}}]
                """.formatted(text);
    }

    private String request() throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + followed.gateway().address("web").getPort());
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body()
                .strip();
    }

    private void awaitResponse(String text) throws IOException, InterruptedException {
        String response = request();
        while (!response.equals(text)) {
            assertThat(response).isEqualTo("one");
            Thread.sleep(50);
            response = request();
        }
    }

    @Test
    void a_changed_file_is_applied() throws Exception {
        assertThat(request()).isEqualTo("one");
        Files.writeString(file, saying("two"));
        awaitResponse("two");
    }

    @Test
    void the_previous_configuration_stays_until_the_file_is_valid_again() throws Exception {
        Files.delete(file);
        followed.poll();
        followed.poll();
        assertThat(request()).isEqualTo("one");
        Files.writeString(file, "listeners: none");
        followed.poll();
        followed.poll();
        assertThat(request()).isEqualTo("one");
        Files.writeString(file, saying("two"));
        awaitResponse("two");
    }
}
