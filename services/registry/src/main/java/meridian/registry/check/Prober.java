package meridian.registry.check;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Ticker;
import meridian.registry.catalog.Catalog;
import meridian.registry.catalog.Check;
import meridian.registry.catalog.CheckDefinition;
import meridian.registry.catalog.Health;
import meridian.registry.catalog.Probe;
import meridian.registry.catalog.Ref;
import meridian.server.PrivateNetwork;
import meridian.server.Tasks;
import meridian.server.probe.GrpcHealth;
import meridian.server.probe.Http2Probe;
import meridian.server.probe.ProbeConnection;
import meridian.server.probe.ProbeRequest;
import meridian.server.sandbox.Child;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.Sandboxes;

/** Executes single probes. Its methods block. */
final class Prober {
    private static final int REDIRECTS_MAX = 5;

    /** Only an ICMP error fails a UDP check, and it takes one round trip. */
    private static final long UDP_WAIT_MILLIS_MAX = 1000;

    private static final long SCRIPT_BYTES_MAX = 512 << 20;
    private static final int SCRIPT_TASKS_MAX = 256;

    private final CheckConfig config;
    private final Ticker ticker;
    private final Sandboxes sandboxes;
    private final PrivateNetwork network;
    private final Supplier<Catalog> catalog;
    private final Map<TlsKind, SslContext> contexts = new ConcurrentHashMap<>();

    private record TlsKind(boolean skipVerify, boolean http2) {}

    Prober(CheckConfig config, Ticker ticker, Sandboxes sandboxes, PrivateNetwork network, Supplier<Catalog> catalog) {
        this.network = network;
        this.sandboxes = sandboxes;
        this.config = config;
        this.ticker = ticker;
        this.catalog = catalog;
    }

    static String describe(Probe probe) {
        return switch (probe) {
            case Probe.Http http -> "HTTP " + http.method() + " " + http.url();
            case Probe.Tcp tcp -> "TCP connect " + tcp.target();
            case Probe.Udp udp -> "UDP connect " + udp.target();
            case Probe.Grpc grpc -> "gRPC check " + grpc.target();
            case Probe.Script _, Probe.Alias _, Probe.Ttl _, Probe.Manual _ -> "The " + probe.type() + " check";
        };
    }

    Observation probe(CheckDefinition check) {
        try {
            return switch (check.probe()) {
                case Probe.Http http -> http(http, check.timeout());
                case Probe.Tcp tcp -> {
                    new ProbeConnection(tcp.target(), network, check.timeout(), ticker).close();
                    yield success(tcp);
                }
                case Probe.Udp udp -> udp(udp, check.timeout());
                case Probe.Grpc grpc -> grpc(grpc, check.timeout());
                case Probe.Script script -> script(script, check.timeout());
                case Probe.Alias(Ref of) -> alias(of);
                case Probe.Ttl _, Probe.Manual _ -> Observation.NONE;
            };
        } catch (ConnectException | PortUnreachableException _) {
            return Observation.of(Health.CRITICAL, describe(check.probe()) + ": connection refused");
        } catch (SocketTimeoutException _) {
            return timedOut(check);
        } catch (IOException | RuntimeException e) {
            return Observation.unreachable(describe(check.probe()) + ": "
                    + (e instanceof UnknownHostException ? "no such host" : e.getMessage()));
        } catch (InterruptedException _) {
            return Observation.NONE;
        }
    }

    static Observation timedOut(CheckDefinition check) {
        return Observation.unreachable(describe(check.probe()) + ": timed out after " + check.timeoutMillis() + " ms");
    }

    private static Observation success(Probe probe) {
        return Observation.of(Health.PASSING, describe(probe) + ": Success");
    }

    /** Follows redirects only to the same address, which is the one that its user was permitted. */
    private Observation http(Probe.Http probe, Duration timeout) throws IOException {
        long start = ticker.nanos();
        URI url = URI.create(probe.url());
        for (int redirects = 0; ; redirects++) {
            ProbeRequest.Response response = request(probe, url, timeout.minus(ticker.since(start)));
            int status = response.status();
            URI next = url.resolve(
                    status / 100 == 3 ? response.headers().get("location", url.toString()) : url.toString());
            if (next.equals(url)
                    || !probe.redirects()
                    || redirects == REDIRECTS_MAX
                    || !next.resolve("/").equals(url.resolve("/"))) {
                Health health = status / 100 == 2 ? Health.PASSING : status == 429 ? Health.WARNING : Health.CRITICAL;
                String output = describe(probe) + ": " + HttpResponseStatus.valueOf(status) + " Output: "
                        + response.body().toUtf8();
                return Observation.of(health, output.substring(0, Math.min(output.length(), Check.OUTPUT_MAX)));
            }
            url = next;
        }
    }

    private ProbeRequest.Response request(Probe.Http probe, URI url, Duration timeout) throws IOException {
        HttpHeaders headers = new DefaultHttpHeaders().set("accept", "text/plain, text/*, */*");
        probe.headers().forEach(headers::set);
        String path = (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        try (ProbeConnection connection = new ProbeConnection(probe.target(), network, timeout, ticker)) {
            secure(connection, probe.target(), probe.tls(), false);
            return new ProbeRequest(
                            HttpMethod.valueOf(probe.method()),
                            path,
                            headers.get("host", url.getRawAuthority()),
                            headers,
                            Bytes.utf8(probe.body()),
                            Check.OUTPUT_MAX)
                    .request(connection);
        }
    }

    private Observation grpc(Probe.Grpc probe, Duration timeout) throws IOException {
        try (ProbeConnection connection = new ProbeConnection(probe.target(), network, timeout, ticker)) {
            secure(connection, probe.target(), probe.tls(), true);
            GrpcHealth.check(Http2Probe.request(
                    connection,
                    GrpcHealth.request(probe.service(), probe.target().toString()),
                    probe.tls().enabled()));
            return success(probe);
        }
    }

    private void secure(ProbeConnection connection, Address target, Probe.Tls tls, boolean http2) {
        if (tls.enabled()) {
            connection.secure(
                    contexts.computeIfAbsent(new TlsKind(tls.skipVerify(), http2), this::context),
                    tls.serverName().isEmpty() ? target : new Address(tls.serverName(), target.port()));
        }
    }

    private SslContext context(TlsKind kind) {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (kind.skipVerify) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        } else {
            config.authorities().ifPresent(file -> builder.trustManager(file.toFile()));
        }
        if (kind.http2) {
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    "h2"));
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Observation udp(Probe.Udp probe, Duration timeout) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(ProbeConnection.resolve(probe.target(), network, PrivateNetwork.Protocol.UDP, timeout));
            socket.setSoTimeout((int) Math.clamp(timeout.toMillis() / 2, 1, UDP_WAIT_MILLIS_MAX));
            socket.send(new DatagramPacket(new byte[1], 1));
            socket.receive(new DatagramPacket(new byte[1], 1));
        } catch (SocketTimeoutException _) {
            // As in Consul, a service need not respond.
        }
        return success(probe);
    }

    /** Exit codes are those of Nagios. */
    private Observation script(Probe.Script probe, Duration timeout) throws IOException, InterruptedException {
        if (!config.scripts()) {
            return Observation.of(Health.CRITICAL, CheckConfig.SCRIPTS_DISABLED);
        }
        Sandbox sandbox = sandboxes
                .create("check")
                .programsInPath()
                .connectAnywhere()
                .memory(SCRIPT_BYTES_MAX)
                .tasks(SCRIPT_TASKS_MAX)
                .program(probe.arguments().getFirst(), Path.of(""));
        config.readable().forEach(sandbox::read);
        ProcessBuilder builder = new ProcessBuilder(probe.arguments()).redirectErrorStream(true);
        builder.environment().put("TMPDIR", sandbox.temporaryFolder().toString());
        Child child = sandbox.start(builder);
        Process process = child.process();
        try {
            process.getOutputStream().close();
            // Reading a pipe would block a virtual thread's carrier.
            CompletableFuture<String> output =
                    Tasks.supply(() -> read(process), Tasks.onPlatformThread("check-output"));
            if (!process.waitFor(timeout)) {
                throw new SocketTimeoutException();
            }
            Optional<Child.Violation> violation = child.violation();
            if (violation.isPresent()) {
                return Observation.of(
                        Health.CRITICAL,
                        describe(probe) + ": " + violation.get().message());
            }
            int code = process.exitValue();
            return Observation.of(
                    code == 0 ? Health.PASSING : code == 1 ? Health.WARNING : Health.CRITICAL,
                    output.completeOnTimeout("", 1, TimeUnit.SECONDS).join());
        } finally {
            child.kill();
            process.destroyForcibly();
        }
    }

    private static String read(Process process) {
        try (InputStream output = process.getInputStream()) {
            byte[] start = output.readNBytes(Check.OUTPUT_MAX);
            output.transferTo(OutputStream.nullOutputStream());
            return Bytes.wrap(start).toUtf8();
        } catch (IOException _) {
            return "";
        }
    }

    private Observation alias(Ref of) {
        Catalog now = catalog.get();
        Optional<Health> health = of.id().isEmpty()
                ? now.node(of.node())
                        .map(_ -> Health.worst(
                                now.checksOf(of).map(check -> check.row().status())))
                : now.instance(of).map(instance -> now.entry(instance).health());
        String name = of.id().isEmpty() ? "Node " + of.node().name() : "Service " + of.id();
        return Observation.of(
                health.orElse(Health.CRITICAL),
                name + " is " + health.map(Health::label).orElse("not registered"));
    }
}
