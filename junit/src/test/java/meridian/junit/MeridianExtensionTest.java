package meridian.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("process")
@Timeout(600)
@MeridianTest(
        options = {"--only", "etcd,s3", "--key", "color=blue"},
        reset = true)
class MeridianExtensionTest {
    private static String etcd(MeridianNode node, String call, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node.etcdEndpoint() + "/v3/kv/" + call))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @RepeatedTest(2)
    void each_test_finds_the_initial_data(MeridianNode node) throws Exception {
        assertThat(etcd(node, "range", "{\"key\": \"Y29sb3I=\"}")).contains("\"Ymx1ZQ==\"");

        assertThat(etcd(node, "put", "{\"key\": \"Y29sb3I=\", \"value\": \"cmVk\"}"))
                .contains("revision");
    }

    @Test
    void an_excluded_protocol_has_no_address(MeridianNode node) {
        assertThatThrownBy(node::redisUrl).hasMessageContaining("REDIS_URL is not set");
    }

    @Nested
    class AnotherClass {
        @Test
        void it_shares_the_node_and_its_properties(MeridianNode node) {
            assertThat(node).isSameAs(MeridianNode.start("--only", "etcd,s3", "--key", "color=blue"));
            assertThat(System.getProperty("spring.cloud.aws.s3.endpoint"))
                    .isEqualTo(node.s3Endpoint().toString());
        }
    }
}
