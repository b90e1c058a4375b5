package meridian.main;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.command.HttpJson;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The gateways of two regions serve a bucket through their caches. */
@Tag("node")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketOriginTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu", "us")
            .with(Components.ALL)
            .settings("edge: {key: edge, buckets: site}\nkafka: {startup: never}")
            .start();

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final ClusterCommands commands = new ClusterCommands(cluster);

    @BeforeAll
    void serveTheBucket() {
        commands.pipe("", "kv", "put", "edge", """
                listeners: {web: {address: '127.0.0.1:0'}}
                routes: [{files: {bucket: site}, cache: true}]
                cache: {object-max: 1MiB}
                """);
        commands.done("files mb s3://site");
        commands.done("files mb s3://secret");
    }

    private void upload(String object, String content) throws IOException {
        commands.done("files cp " + Files.writeString(cluster.home().resolve("upload"), content) + " s3://" + object);
    }

    private HttpResponse<String> get(int node, String path) {
        int port = await(
                "the gateway to listen",
                () -> HttpJson.get(
                                "http://127.0.0.1:" + cluster.port(node, "metrics") + "/api/edge/status",
                                Duration.ofSeconds(30))
                        .orElseGet(Json::object)
                        .at("/listeners/web")
                        .asInt(),
                found -> found > 0);
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private void awaitHitEverywhere(String path, String content) {
        for (int node : List.of(0, 1)) {
            await(
                    "a hit with the content",
                    () -> get(node, path),
                    response -> response.body().equals(content)
                            && response.headers()
                                    .firstValue("cache-status")
                                    .orElse("")
                                    .contains("; hit"));
        }
    }

    @Test
    void creating_changing_and_deleting_an_object_purges_it_everywhere() throws IOException {
        awaitHitEverywhere("/docs/", "File not found.\n");
        upload("site/docs/index.html", "first");
        awaitHitEverywhere("/docs/", "first");
        upload("site/docs/index.html", "second");
        awaitHitEverywhere("/docs/", "second");
        assertThat(get(1, "/docs/").headers().map())
                .containsEntry("content-type", List.of("text/html"))
                .doesNotContainKeys("surrogate-key", "surrogate-control");
        assertThat(get(1, "/docs").headers().firstValue("location")).contains("/docs/");
        commands.done("files rm s3://site/docs/index.html");
        awaitHitEverywhere("/docs/", "File not found.\n");
    }

    @Test
    void a_large_object_is_served_in_slices() throws IOException {
        String content = IntStream.range(0, 500_000).mapToObj(Integer::toString).collect(Collectors.joining());
        upload("site/large.bin", content);
        awaitHitEverywhere("/large.bin", content);
    }

    @Test
    void no_path_leads_to_another_bucket_or_to_a_hidden_object() throws IOException {
        upload("secret/key", "secret");
        upload("site/.env", "secret");
        assertThat(Stream.of("/../secret/key", "/%2e%2e%2fsecret/key", "/.env", "/" + "x".repeat(2_000))
                        .map(path -> get(0, path).statusCode()))
                .containsOnly(404);
    }
}
