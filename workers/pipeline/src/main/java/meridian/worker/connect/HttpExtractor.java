package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import meridian.pipeline.Connection;
import meridian.pipeline.Input;
import meridian.pipeline.WorkerApi;
import meridian.server.HttpCall;
import meridian.worker.common.Nodes;
import meridian.worker.common.PipelineException;

/** One GET request. The position is the response's ETag. Redirects are not followed, since they could lead to any address. */
record HttpExtractor(Connection connection, Input.Http input, HttpClient client) implements Extractor {
    private static final int BODY_BYTES_MAX = 16 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    static HttpExtractor of(Input.Http input, WorkerApi.Environment environment) {
        HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        Nodes.trust(environment).ifPresent(client::sslContext);
        return new HttpExtractor(environment.connection(input.connection()), input, client.build());
    }

    @Override
    public void run(Staging staging) throws IOException, InterruptedException {
        String etag = staging.position().orElse("");
        HttpCall.Response response = get(etag);
        if (response.status() == HttpURLConnection.HTTP_NOT_MODIFIED) {
            staging.commit(etag);
            return;
        }
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw new PipelineException(
                    "Connection " + input.connection() + " responded with status " + response.status());
        }
        JsonNode records = JSON.readTree(response.bytes()).at(input.records());
        if (!records.isContainerNode()) {
            throw new PipelineException("The response has no array or object at '" + input.records() + "'");
        }
        (records.isArray() ? records : List.of(records)).forEach(record -> staging.add(record, false));
        staging.commit(response.header("ETag").orElse(""));
    }

    private HttpCall.Response get(String etag) throws InterruptedException {
        HttpCall request = new HttpCall("GET", HttpCall.resolve(connection.url(), input.path()), TIMEOUT)
                .header("Accept", "application/json");
        if (!connection.header().isEmpty()) {
            request.header(connection.header(), connection.secret());
        }
        if (!etag.isEmpty()) {
            request.header("If-None-Match", etag);
        }
        try {
            return request.fetch(client, BODY_BYTES_MAX);
        } catch (IOException e) {
            throw new PipelineException("The request to connection " + input.connection() + " failed", e);
        }
    }
}
