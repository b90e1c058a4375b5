package meridian.telemetry.ingest;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.server.EndpointClient;
import meridian.server.Refusal;
import meridian.telemetry.api.Payload;
import meridian.telemetry.spec.TelemetryConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends each payload, as it was received, to another OTLP endpoint. After a restart it may send some again. */
public final class Forwarder implements Spools.Destination, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** These are the ones that OTLP retries, and those for a wrong key, which the operator can correct. */
    private static final Set<Integer> RETRIED_STATUSES = Set.of(429, 502, 503, 504, 401, 403);

    private final TelemetryConfig.Forward config;
    private final Disk disk;
    private final Counters counters;
    private final EndpointClient client;

    /** Counts the payloads that were sent of each unfinished segment. */
    private final Map<Spool.Segment, Integer> sent = new ConcurrentHashMap<>();

    public Forwarder(TelemetryConfig.Forward config, Disk disk, Counters counters) {
        this.config = config;
        this.disk = disk;
        this.counters = counters;
        this.client = new EndpointClient(config.endpoint(), disk);
    }

    @Override
    public void take(String application, Spool.Segment segment, Iterable<Payload> payloads)
            throws IOException, InterruptedException {
        int index = 0;
        for (Payload payload : payloads) {
            if (++index > sent.getOrDefault(segment, 0)) {
                send(payload);
                sent.put(segment, index);
            }
        }
        sent.remove(segment);
    }

    private void send(Payload payload) throws IOException, InterruptedException {
        Map<String, String> headers = configuredHeaders();
        if (payload.isGzipped()) {
            headers.put("Content-Encoding", "gzip");
        }
        try {
            client.post(
                    payload.signal().httpPath(),
                    headers,
                    payload.contentType(),
                    payload.body().array(),
                    TIMEOUT);
        } catch (EndpointClient.StatusException e) {
            if (RETRIED_STATUSES.contains(e.status())) {
                throw new IOException("it responds with the status " + e.status(), e);
            }
            counters.notForwarded().add(1);
            LOG.debug("telemetry.forward has rejected a request", e);
        }
    }

    private Map<String, String> configuredHeaders() {
        Map<String, String> headers = new HashMap<>();
        config.headersFile().stream()
                .flatMap(file -> Bytes.wrap(disk.read(file)).toUtf8().lines())
                .filter(line -> !line.isBlank())
                .forEach(line -> {
                    // The JDK's own error would quote the value.
                    Refusal.unless(
                            line.matches("[\\w-]+:[ -~]+"),
                            REFUSED,
                            "each line of telemetry.forward.headers-file must be NAME: VALUE");
                    String[] parts = line.split(":", 2);
                    headers.put(parts[0], parts[1].strip());
                });
        return headers;
    }

    @Override
    public void close() {
        client.close();
    }
}
