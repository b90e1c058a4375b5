package meridian.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("process")
@Timeout(600)
class MeridianExtensionTest {
    static {
        System.setProperty(
                "meridian.executable",
                Path.of("..", "meridian").toAbsolutePath().toString());
    }

    @RegisterExtension
    static final MeridianExtension MERIDIAN = new MeridianExtension("--only", "etcd,s3", "--key", "color=blue");

    private static String color(MeridianExtension meridian) throws IOException, InterruptedException {
        HttpRequest range = HttpRequest.newBuilder(URI.create(meridian.etcdEndpoint() + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"Y29sb3I=\"}"))
                .build();
        return HttpClient.newHttpClient()
                .send(range, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void the_first_request_finds_the_initial_data() throws Exception {
        assertThat(color(MERIDIAN)).contains("\"Ymx1ZQ==\"");
        assertThat(MERIDIAN.s3Endpoint()).hasHost("127.0.0.1");
    }

    @Test
    void an_excluded_protocol_has_no_address() {
        assertThatThrownBy(MERIDIAN::redisUrl).hasMessageContaining("REDIS_URL is not set");
    }

    @Nested
    class InAnInstanceField {
        @RegisterExtension
        final MeridianExtension own = new MeridianExtension("--only", "etcd");

        @Test
        void a_test_has_a_node_of_its_own() throws Exception {
            assertThat(color(own)).doesNotContain("kvs");
            assertThat(color(MERIDIAN)).contains("kvs");
        }
    }
}
