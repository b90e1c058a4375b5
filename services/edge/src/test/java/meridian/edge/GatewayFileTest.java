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

    private String ask() throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + followed.gateway().address("web").getPort());
        return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString())
                .body()
                .strip();
    }

    private void awaitAnswer(String text) throws IOException, InterruptedException {
        String answer = ask();
        while (!answer.equals(text)) {
            assertThat(answer).isEqualTo("one");
            Thread.sleep(50);
            answer = ask();
        }
    }

    @Test
    void what_it_says_now_holds() throws Exception {
        assertThat(ask()).isEqualTo("one");
        Files.writeString(file, saying("two"));
        awaitAnswer("two");
    }

    @Test
    void until_it_can_be_used_again_what_it_said_before_holds() throws Exception {
        Files.delete(file);
        followed.poll();
        followed.poll();
        assertThat(ask()).isEqualTo("one");
        Files.writeString(file, "listeners: none");
        followed.poll();
        followed.poll();
        assertThat(ask()).isEqualTo("one");
        Files.writeString(file, saying("two"));
        awaitAnswer("two");
    }
}
