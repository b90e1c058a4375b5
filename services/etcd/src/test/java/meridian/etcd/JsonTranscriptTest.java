package meridian.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the requests of a transcript in order. Its responses are those of etcd 3.4.23 to the same requests;
 * unpredictable ids and revisions are {@code #} there.
 */
@Tag("node")
class JsonTranscriptTest {
    private static final String NUMBERS =
            "\"(cluster_id|member_id|revision|raft_term|create_revision|mod_revision|rev)\":\"\\d+\"";
    private static final String HEADER =
            "{\"cluster_id\":\"#\",\"member_id\":\"#\",\"revision\":\"#\",\"raft_term\":\"#\"}";

    @Test
    void responses_match_etcd(@TempDir Path folder) {
        String transcript = transcript();
        try (EtcdFixture fixture = new EtcdFixture(folder)) {
            HttpClients client = HttpClients.plain(fixture.etcdServer().port());
            String played = Stream.of(transcript.split("\n\n", -1))
                    .map(scene -> scene.lines().findFirst().orElseThrow())
                    .map(request -> request + "\n" + respond(client, request))
                    .collect(Collectors.joining("\n\n", "", "\n"));
            assertThat(played).isEqualTo(transcript);
        }
    }

    private static String respond(HttpClients client, String request) {
        List<String> words = List.of(request.split(" ", 3));
        HttpResponse<String> response =
                client.send(words.get(0), words.get(1), words.size() == 3 ? words.get(2) : "", List.of());
        String text = response.body().replaceAll(NUMBERS, "\"$1\":\"#\"").replace(HEADER, "#");
        return Stream.of(text.stripTrailing().split("\n", -1))
                .map(line -> (response.statusCode() + " " + line).stripTrailing())
                .collect(Collectors.joining("\n"));
    }

    private static String transcript() {
        try (InputStream file = Objects.requireNonNull(
                JsonTranscriptTest.class.getResourceAsStream("/gateway-transcript.txt"), "the transcript is missing")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
