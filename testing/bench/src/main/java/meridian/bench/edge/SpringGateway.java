package meridian.bench.edge;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.base.Address;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;

/**
 * Spring Cloud Gateway on Netty, from Maven Central. It has only the plain listener.
 *
 * @param home the source folder
 */
record SpringGateway(Path home) implements Gateway {
    static final String NAME = "spring";

    /** As much as Meridian's gateway gets. */
    private static final String HEAP = "-Xmx512m";

    private static final Duration BUILD_WAIT_MAX = Duration.ofMinutes(10);
    private static final String LIBRARY = "spring-cloud-gateway-server-webflux-";

    @Override
    public String name() {
        return NAME;
    }

    /** Builds it first, apart from all other modules, because only this benchmark needs it. */
    @Override
    public String version() {
        Path project = home.resolve("testing/bench/spring-gateway/pom.xml");
        List<String> build = List.of(home.resolve("mvnw").toString(), "-q", "-B", "-f", project.toString(), "package");
        ChildProcess.output(build, BUILD_WAIT_MAX);
        return Folders.names(libraries()).stream()
                .filter(name -> name.startsWith(LIBRARY))
                .map(name -> name.replace(LIBRARY, "").replace(".jar", ""))
                .findFirst()
                .orElse("unknown");
    }

    @Override
    public boolean onJvm() {
        return true;
    }

    @Override
    public List<String> command(Address listen, Origin origin, Certificate certificate, Path folder) {
        Path settings = Folders.write(folder.resolve("spring.yaml"), settings(listen, origin));
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                HEAP,
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                libraries() + "/*",
                "meridian.bench.spring.SpringGateway",
                "--spring.config.location=file:" + settings);
    }

    private Path libraries() {
        return home.resolve("testing/bench/spring-gateway/target/lib");
    }

    private static String settings(Address listen, Origin origin) {
        return """
                server: {address: "%s", port: %d}
                logging: {level: {root: WARN}}
                spring:
                  cloud:
                    gateway:
                      server:
                        webflux:
                          routes:
                            - {id: origin, uri: "http://%s", predicates: ["Path=/**"]}
                """.formatted(listen.host(), listen.port(), origin.address());
    }
}
