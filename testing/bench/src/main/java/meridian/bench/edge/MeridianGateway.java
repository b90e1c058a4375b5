package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;
import meridian.bench.MeridianSystem;
import meridian.bench.process.Folders;

/**
 * Meridian's edge alone, as the launcher starts it.
 *
 * @param home the folder of the sources, where the launcher is
 * @param scratch where the output of its commands goes
 */
record MeridianGateway(Path home, Path scratch) implements Gateway {
    @Override
    public String name() {
        return MeridianSystem.NAME;
    }

    @Override
    public String version() {
        return MeridianSystem.cluster(home, scratch).version();
    }

    @Override
    public boolean onJvm() {
        return true;
    }

    @Override
    public List<String> command(Address listen, Origin origin, Certificate certificate, Path folder) {
        Path settings = Folders.write(folder.resolve("edge.yaml"), settings(listen, origin, certificate));
        return List.of(home.resolve("meridian").toString(), "edge", "run", "--config", settings.toString());
    }

    /** Listeners open in this order, and the load starts on all once the plain one responds. */
    private static String settings(Address listen, Origin origin, Certificate certificate) {
        return """
                listeners:
                  safe: {address: "%s", tls: {certificates: [{certificate: "%s", key: "%s"}]}}
                  http2: {address: "%s"}
                  plain: {address: "%s"}
                services:
                  origin: {endpoints: ["%s"]}
                  calls: {endpoints: ["%s"], protocol: http2}
                routes:
                  - match: {path: "%s*"}
                    service: calls
                  - service: origin
                """.formatted(
                        ListenerKind.SAFE.of(listen),
                        certificate.certificate(),
                        certificate.key(),
                        ListenerKind.HTTP2.of(listen),
                        listen,
                        origin.address(),
                        origin.calls(),
                        Origin.SERVICE);
    }
}
