package meridian.edge.guard;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import meridian.server.HttpCall;

/** Fetches a document over HTTP. */
final class HttpSource implements PeriodicRefresh.Source {
    private static final int OK = 200;

    private final URI address;
    private final Duration timeout;
    private final long bytesMax;
    private final HttpClient client;

    HttpSource(URI address, Duration timeout, long bytesMax) {
        this.address = address;
        this.timeout = timeout;
        this.bytesMax = bytesMax;
        this.client = HttpClient.newBuilder().connectTimeout(timeout).build();
    }

    @Override
    public byte[] read() throws IOException, InterruptedException {
        HttpCall.Response response = new HttpCall("GET", address.toString(), timeout)
                .header("Accept", "application/json")
                .fetch(client, bytesMax);
        if (response.status() != OK) {
            throw new IOException("the response status was " + response.status());
        }
        return response.bytes();
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
