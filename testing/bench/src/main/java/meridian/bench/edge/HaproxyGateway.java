package meridian.bench.edge;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.Lines;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;

/** HAProxy with one thread. */
record HaproxyGateway(Path binary) implements Gateway {
    static final String NAME = "haproxy";

    private static final Duration VERSION_WAIT_MAX = Duration.ofSeconds(10);
    private static final String VERSION_PREFIX = "HAProxy version ";

    static HaproxyGateway installed() {
        return new HaproxyGateway(Binaries.installed(NAME, NAME));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() {
        Stream<String> reported = ChildProcess.output(List.of(binary.toString(), "-v"), VERSION_WAIT_MAX);
        return Lines.behind(VERSION_PREFIX, reported)
                .map(rest -> rest.replaceAll(" .*", ""))
                .orElse("unknown");
    }

    @Override
    public boolean onJvm() {
        return false;
    }

    @Override
    public List<String> command(Address listen, Origin origin, Certificate certificate, Path folder) {
        Path settings = Folders.write(folder.resolve("haproxy.cfg"), settings(listen, origin, certificate));
        return List.of(binary.toString(), "-db", "-f", settings.toString());
    }

    private static String settings(Address listen, Origin origin, Certificate certificate) {
        return """
                global
                  nbthread 1
                  maxconn 8000
                defaults
                  mode http
                  http-reuse always
                  option forwardfor
                  timeout connect 5s
                  timeout client 1h
                  timeout server 1h
                frontend clients
                  bind %s
                  bind %s ssl crt %s alpn h2,http/1.1 ssl-min-ver TLSv1.3
                  bind %s proto h2
                  http-request set-header X-Forwarded-Proto %%[ssl_fc,iif(https,http)]
                  http-request set-header X-Forwarded-Host %%[req.hdr(host)]
                  http-request set-header X-Request-Id %%[uuid()]
                  use_backend calls if { path_beg %s }
                  default_backend origin
                backend origin
                  server origin %s
                backend calls
                  server calls %s proto h2
                """.formatted(
                        listen,
                        ListenerKind.SAFE.of(listen),
                        certificate.both(),
                        ListenerKind.HTTP2.of(listen),
                        Origin.SERVICE,
                        origin.address(),
                        origin.calls());
    }
}
