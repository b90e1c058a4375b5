package meridian.bench.edge;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.FirstWrite;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;

/** HTTP. There are no writes, so a gateway is up when it returns a response of its origin. */
record EdgeProtocol(Ticker ticker) implements Protocol {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public void awaitFirstWrite(RunningSystem running) {
        Address requested = running.endpoints().getFirst();
        HttpRequest request = HttpRequest.newBuilder(URI.create(ListenerKind.PLAIN.url(requested) + Origin.SMALL))
                .timeout(RESPONSE_TIMEOUT)
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            FirstWrite.await(running, requested, () -> attempt(client, request), ticker);
        }
    }

    private static Optional<String> attempt(HttpClient client, HttpRequest request) {
        try {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            boolean whole = response.statusCode() == 200 && response.body().length() == 1 << 10;
            return whole
                    ? Optional.empty()
                    : Optional.of("status " + response.statusCode() + " with "
                            + response.body().length() + " bytes");
        } catch (IOException e) {
            return Optional.of(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchFailure("Interrupted while a gateway was starting.", e);
        }
    }

    @Override
    public Address leader(List<Address> endpoints) {
        return endpoints.getFirst();
    }
}
