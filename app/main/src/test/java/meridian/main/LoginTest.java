package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Machine;
import meridian.cache.cli.RespClient;
import meridian.cli.certificate.Certificates;
import meridian.cli.local.ClusterPlan;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.client.AccessException;
import meridian.client.Meridian;
import meridian.command.ExitCode;
import meridian.terminal.Terminal;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Certificate and token authentication on the Kafka and cache ports. */
@Tag("node")
@Timeout(180)
class LoginTest {
    private static final String SETTINGS = "kafka: {startup: always, memory: 256MiB}";

    private final Terminal terminal = new Terminal(Components.ALL);

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path home;

    private int base;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Certificates certificates;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private TestCluster cluster;

    @BeforeEach
    void start() {
        base = FreePorts.take(ClusterPlan.PORT_SPAN);
        certificates = Certificates.in(home.resolve("data"), Machine.disk());
        certificates.create();
        certificates.issueNode("n1", List.of());
        command("", "cert", "client", "anna");
        LocalCluster.create(
                home.resolve("data"),
                SETTINGS,
                List.of(new NodeFile.Place("n1", "local", base)),
                Optional.of(certificates),
                Components.ALL,
                Machine.disk());
        cluster = TestCluster.open(home, Components.ALL);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void a_certificate_or_token_authenticates_its_user() throws Exception {
        command("secret\n", "user", "add", "root");
        command("", "user", "grant", "root", "root");
        command("secret\n", "user", "add", "anna");
        command("", "role", "add", "clerk");
        command("", "role", "grant", "clerk", "read", "orders", "--on", "topic");
        command("", "user", "grant", "anna", "clerk");
        command("", "access", "on");
        command("", "kafka", "topic", "create", "orders");
        command("", "kafka", "topic", "create", "secrets");

        assertThat(topics(certified("anna"))).containsExactly("orders");
        assertThat(topics(certified("root"))).contains("orders", "secrets");
        command("", "token", "create", "--for", "anna", "--name", "kafka");
        String token = terminal.out().strip();
        assertThat(topics(login(token))).containsExactly("orders");
        assertThatThrownBy(() -> topics(login(token + "x"))).hasCauseInstanceOf(SaslAuthenticationException.class);
        theBrokerHasNoPrivateKey();
        theCacheKnowsThem(token);
        theRegistryKnowsTheirCertificates();
        command("", "status");
        assertThat(terminal.out()).containsPattern("kafka +ready +n1 +127.0.0.1:" + (base + 3) + ": leads [1-9]");
    }

    private void theBrokerHasNoPrivateKey() {
        assertThat(Machine.disk().walk(home.resolve("data/n1/sandbox")).stream()
                        .filter(file -> file.toString().contains("/secrets/"))
                        .map(LoginTest::read))
                .isNotEmpty()
                .noneMatch(text -> text.contains("PRIVATE KEY"));
    }

    private void theRegistryKnowsTheirCertificates() {
        command("", "service", "register", "web", "--port=80");
        String anna = Certificates.clientFile("anna");
        try (Meridian client = Meridian.builder("127.0.0.1:" + base)
                .registry("127.0.0.1:" + (base + 9))
                .trust(certificates.nodesAuthority())
                .certificate(certificates.certificate(anna), certificates.key(anna))
                .connect()) {
            assertThatThrownBy(() -> client.services().discover("web")).isInstanceOf(AccessException.class);
            command("", "role", "grant", "clerk", "read", "web", "--on", "service");
            assertThat(client.services().discover("web").instances()).hasSize(1);
        }
    }

    private void theCacheKnowsThem(String token) throws Exception {
        SslContext context = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(certificates.nodesAuthority().toFile())
                .keyManager(
                        certificates
                                .certificate(Certificates.clientFile("anna"))
                                .toFile(),
                        certificates.key(Certificates.clientFile("anna")).toFile())
                .build();
        try (RespClient cache =
                new RespClient(((JdkSslContext) context).context().getSocketFactory(), base + 7)) {
            assertThat(cache.request("acl", "whoami")).isEqualTo("$anna");
            assertThat(cache.request("set", "k", "v").toString()).startsWith("-NOPERM");
            assertThat(cache.request("auth", token)).isEqualTo("+OK");
            assertThat(cache.request("auth", token + "x").toString()).startsWith("-WRONGPASS");
        }
    }

    private static Iterable<String> topics(Map<String, Object> settings) throws Exception {
        try (Admin admin = Admin.create(settings)) {
            return admin.listTopics().names().get();
        }
    }

    private Map<String, Object> certified(String user) {
        Map<String, Object> settings = trusting(base + 3);
        settings.put("security.protocol", "SSL");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.certificate.chain", read(certificates.certificate(Certificates.clientFile(user))));
        settings.put("ssl.keystore.key", read(certificates.key(Certificates.clientFile(user))));
        return settings;
    }

    private Map<String, Object> login(String token) {
        Map<String, Object> settings = trusting(base + 4);
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", "PLAIN");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"anna\" password=\"" + token
                        + "\";");
        return settings;
    }

    private Map<String, Object> trusting(int port) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port,
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.certificates",
                read(certificates.nodesAuthority())));
    }

    private static String read(Path file) {
        return new String(Machine.disk().read(file), StandardCharsets.UTF_8);
    }

    private void command(String input, String... words) {
        terminal.clear();
        terminal.type(input);
        assertThat(terminal.execute(home, words))
                .as(() -> String.join(" ", words) + ": " + terminal.err())
                .isEqualTo(ExitCode.OK);
    }
}
