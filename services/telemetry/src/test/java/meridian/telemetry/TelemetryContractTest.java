package meridian.telemetry;

import static meridian.server.Refusal.Code.REFUSED;
import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.server.Refusal;
import meridian.telemetry.api.Results;
import meridian.terminal.ComponentContract;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write is a log record, and counts once it is in the bucket. */
@Tag("long")
class TelemetryContractTest extends ComponentContract {

    @Override
    protected Component<?> component() {
        return new TelemetryComponent();
    }

    @Override
    protected List<Component<?>> dependencies() {
        return Observed.DEPENDENCIES;
    }

    @Override
    protected String settings() {
        return Observed.settings(true, "");
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        int node = cluster().runningNodes().stream()
                .filter(each -> port(each) == port)
                .findFirst()
                .orElseThrow();
        return new Client() {
            @Override
            public void write(String key, String value) {
                String response = Observed.post(
                        port,
                        "logs",
                        Observed.log(value),
                        token.stream().map(each -> "authorization: " + each).toArray(String[]::new));
                Refusal.unless(response.startsWith("200"), REFUSED, response);
                await(0L, () -> status(node).details().path("waitingBytes").asLong());
            }

            @Override
            public Optional<String> read(String key) {
                return Stream.of(Observed.call(
                                cluster(),
                                node,
                                token.orElse(""),
                                TelemetryApi.LOGS,
                                Map.of("name", "default", "text", ";" + key + ";")))
                        .map(Results.LogRecord::body)
                        .findFirst();
            }
        };
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("applications/shop", ""));
    }

    /** The search makes a node keep a local copy, which it has to report. */
    @Override
    protected void writeRestricted(int node, String value) {
        String response = Observed.post(port(node), "logs", Observed.log(value), "meridian-application: shop");
        Refusal.unless(response.startsWith("200"), REFUSED, response);
        await(0L, () -> status(0).details().path("waitingBytes").asLong());
        await(
                "the record",
                () -> Observed.call(cluster(), node, "", TelemetryApi.LOGS, Map.of("name", "shop")),
                found -> found.length > 0);
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite default --on telemetry");
    }

    @Override
    protected String revocationError() {
        return "401";
    }

    /** Returns the preface of HTTP/2, and the header of the largest frame. */
    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
                .concat(Bytes.wrap(HexFormat.of().parseHex("000000040000000000" + "ffffff010000000001")))
                .array();
    }

    /** Its replicas are those of the bucket, whose component reports them. */
    @Test
    @Override
    protected void a_missing_replica_shows_as_degraded() {
        cluster().stop(2);
        try {
            commands().until("status", "files +degraded");
        } finally {
            cluster().start();
        }
        awaitReplication();
        assertNothingIsLost(2);
    }

    /** A node that is cut off keeps what it receives, and says that it cannot store it. */
    @Test
    @Override
    protected void a_cut_stops_its_replication() {
        cluster().cut(2);
        try {
            assertThat(Observed.post(port(2), "logs", Observed.log(";cut;"))).startsWith("200");
            Await.until(
                    "it is degraded", Duration.ofMinutes(3), () -> status(2).state() == ComponentStatus.State.DEGRADED);
            assertThat(connect(port(0), Optional.empty()).read("cut")).isEmpty();
        } finally {
            cluster().heal(2);
        }
        awaitReplication();
        await(Optional.of(";cut;"), () -> connect(port(0), Optional.empty()).read("cut"));
    }
}
