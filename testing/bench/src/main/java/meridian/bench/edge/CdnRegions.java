package meridian.bench.edge;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.MeridianSystem;
import meridian.bench.RunningSystem;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Folders;
import meridian.bench.regions.LongLinks;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;
import meridian.command.HttpJson;
import meridian.server.JdkTls;

/** Purges and uncached requests in three regions that are 80, 150 and 220 ms apart, with the origin in the first. */
record CdnRegions(CdnOrigin origin, Path folder, Cleanup cleanup) {
    private static final int LONGEST_ROUND_TRIP_MILLIS = 220;
    private static final int WARM_UPS = 10;
    private static final int SAMPLES = 15;
    /** Of a node's admin port from its client port, in the layout of {@code up}. */
    private static final int ADMIN_OFFSET = 2;

    private static final String TOKEN = "token-of-the-benchmark";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    Table measure() throws IOException, GeneralSecurityException {
        Path home = EtcdCommand.home();
        Certificate certificate = Certificate.create(folder);
        Path config = Folders.write(folder.resolve("regions.yaml"), """
                listeners: {web: {address: "127.0.0.1:0", tls: {certificates: [{certificate: "%s", key: "%s"}]}}}
                services: {origin: {endpoints: ["%s region eu"]}}
                routes: [{match: {path: /1/*}, service: origin, cache: true}, {service: origin}]
                cache: {purge-token: %s}
                """.formatted(
                        certificate.certificate(), certificate.key(), origin.address(), TOKEN));
        MeridianSystem system = new MeridianSystem(
                home,
                folder,
                LongLinks.REGIONS.size(),
                "edge: {config: '" + config + "'}",
                "--regions=" + String.join(",", LongLinks.REGIONS),
                "--round-trips=" + LongLinks.ROUND_TRIPS);
        system.version();
        RunningSystem nodes = system.start(folder);
        try (Cleanup.Step _ = cleanup.later(nodes::close);
                ServerSocket distant = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            List<Address> gateways = nodes.endpoints().stream()
                    .map(node -> awaitGateway(nodes, node))
                    .toList();
            SSLContext tls = trusting(certificate);
            Table table = new Table("on a new TLS connection", "ms (min – max)");
            for (int i = 0; i < gateways.size(); i++) {
                table.add(
                        "purge in " + LongLinks.REGIONS.get(i),
                        time(tls, gateways.get(i).port(), "PURGE /1/a"));
            }
            table.add(
                    "uncached request in ap, through its gateway",
                    time(tls, gateways.getLast().port(), "GET /1024/a"));
            Thread.startVirtualThread(() -> relay(distant, gateways.getFirst()));
            table.add("uncached request in ap, directly to eu", time(tls, distant.getLocalPort(), "GET /1024/a"));
            return table;
        }
    }

    private static Address awaitGateway(RunningSystem nodes, Address node) {
        String api = "http://" + new Address(node.host(), node.port() + ADMIN_OFFSET) + "/api/edge/";
        Ticker ticker = Machine.ticker();
        for (long begin = ticker.nanos();
                ticker.since(begin).compareTo(TIMEOUT) < 0;
                LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
            nodes.requireAlive();
            boolean isCurrent = HttpJson.get(api + "cache", TIMEOUT)
                    .filter(all -> all.findValuesAsText("state").stream().allMatch("current"::equals))
                    .isPresent();
            Optional<JsonNode> status = HttpJson.get(api + "status", TIMEOUT)
                    .filter(found -> found.path("tiers").size() == LongLinks.REGIONS.size());
            if (isCurrent && status.isPresent()) {
                return new Address(
                        node.host(), status.get().at("/listeners/web").asInt());
            }
        }
        throw new BenchFailure("The gateway of " + node + " did not become ready.");
    }

    private static void relay(ServerSocket listener, Address target) {
        try {
            while (!listener.isClosed()) {
                LongLinks.relay(listener.accept(), target, LONGEST_ROUND_TRIP_MILLIS);
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private static SSLContext trusting(Certificate certificate) throws IOException, GeneralSecurityException {
        try (InputStream pem = Files.newInputStream(certificate.certificate())) {
            return JdkTls.trusting(CertificateFactory.getInstance("X.509").generateCertificates(pem));
        }
    }

    /** From the connect to the status line. */
    private static String time(SSLContext tls, int port, String request) throws IOException {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < WARM_UPS + SAMPLES; i++) {
            long begin = Machine.ticker().nanos();
            try (Socket socket = tls.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
                socket.setTcpNoDelay(true);
                socket.setSoTimeout((int) TIMEOUT.toMillis());
                socket.getOutputStream()
                        .write((request + " HTTP/1.1\r\nHost: site\r\nAuthorization: Bearer " + TOKEN + "\r\n\r\n")
                                .getBytes(StandardCharsets.US_ASCII));
                String expected = "HTTP/1.1 200";
                String status =
                        new String(socket.getInputStream().readNBytes(expected.length()), StandardCharsets.US_ASCII);
                if (i >= WARM_UPS && !status.equals(expected)) {
                    throw new BenchFailure(request + " failed: " + status);
                }
                millis.add(Machine.ticker().since(begin).toNanos() / 1e6);
            }
        }
        return Spread.format("%.0f", millis.subList(WARM_UPS, millis.size()));
    }
}
