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

/** HTTP. Nothing is written there, so a gateway is up when it brings an answer of its origin. */
record EdgeProtocol(Ticker ticker) implements Protocol {
    private static final Duration ANSWER_WAIT_MAX = Duration.ofSeconds(2);

    @Override
    public void awaitFirstWrite(RunningSystem running) {
        Address asked = running.endpoints().getFirst();
        HttpRequest request = HttpRequest.newBuilder(URI.create(ListenerKind.PLAIN.url(asked) + Origin.SMALL))
                .timeout(ANSWER_WAIT_MAX)
                .build();
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            FirstWrite.await(running, asked, () -> attempt(client, request), ticker);
        }
    }

    private static Optional<String> attempt(HttpClient client, HttpRequest request) {
        try {
            HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
            boolean whole = answer.statusCode() == 200 && answer.body().length() == 1 << 10;
            return whole
                    ? Optional.empty()
                    : Optional.of("status " + answer.statusCode() + " with "
                            + answer.body().length() + " bytes");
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
