package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.pipeline.Connection;
import meridian.pipeline.Input;
import meridian.worker.common.PipelineException;

/** One GET request. The position is the response's ETag. Redirects are not followed, since they could lead to any address. */
record HttpExtractor(Connection connection, Input.Http input) implements Extractor {
    private static final int BODY_BYTES_MAX = 16 << 20;
    private static final long TIMEOUT_SECONDS = 30;
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Override
    public void run(Staging staging) throws IOException, InterruptedException {
        String etag = staging.position().orElse("");
        HttpResponse<byte[]> response = get(etag);
        if (response.statusCode() == HttpURLConnection.HTTP_NOT_MODIFIED) {
            staging.commit(etag);
            return;
        }
        if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw new PipelineException(
                    "Connection " + input.connection() + " responded with status " + response.statusCode());
        }
        JsonNode records = JSON.readTree(response.body()).at(input.records());
        if (!records.isContainerNode()) {
            throw new PipelineException("The response has no array or object at '" + input.records() + "'");
        }
        (records.isArray() ? records : List.of(records)).forEach(record -> staging.add(record, false));
        staging.commit(response.headers().firstValue("ETag").orElse(""));
    }

    private HttpResponse<byte[]> get(String etag) throws InterruptedException {
        String base = connection.url().toString();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create((input.path().startsWith("/") ? base.replaceFirst("/$", "") : base) + input.path()))
                .header("Accept", "application/json");
        if (!connection.header().isEmpty()) {
            request.header(connection.header(), connection.secret());
        }
        if (!etag.isEmpty()) {
            request.header("If-None-Match", etag);
        }
        CompletableFuture<HttpResponse<byte[]>> response = CLIENT.sendAsync(
                request.build(),
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), BODY_BYTES_MAX));
        try {
            return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            response.cancel(true);
            throw new PipelineException("The request to connection " + input.connection() + " failed", e);
        }
    }
}
