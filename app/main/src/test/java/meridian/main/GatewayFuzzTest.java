package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.edge.GatewayComponent;
import meridian.files.FilesComponent;
import meridian.messaging.MessagingComponent;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import meridian.testkit.fuzz.FuzzTarget;
import meridian.testkit.fuzz.Loopback;
import org.junit.jupiter.api.Tag;

/** An input is a request to a node's gateway that has each kind of route, as {@link Loopback#http} reads it. */
@Tag("node")
class GatewayFuzzTest extends FuzzTarget {
    /** The second listener is the origin. It takes the headers of its responses from the URL. */
    private static final String CONFIG = """
            listeners:
              web: {address: "127.0.0.1:WEB"}
              origin: {address: "127.0.0.1:ORIGIN"}
            services:
              one: {endpoints: ["127.0.0.1:ORIGIN"], priority: {header: X-Priority}}
              two: {endpoints: ["127.0.0.1:ORIGIN"], protocol: http2}
            provenance: {trusted: [127.0.0.0/8], headers: both}
            cache: {purge-token: 0123456789abcdef}
            access-log: {file: access.log}
            routes:
              - match: {listener: origin, path: "/cache/{vary}/{age}"}
                rewrite: /a.txt
                files: {folder: public}
                response-headers: {set: {Cache-Control: "{query}", Vary: "{vary}", Age: "{age}", Surrogate-Key: "{vary}"}}
              - {match: {listener: origin}, answer: {text: origin}}
              - {match: {path: /files/*}, rewrite: "/{rest}", files: {folder: public}}
              - {match: {path: /bucket/*}, rewrite: "/{rest}", files: {bucket: site}}
              - {match: {path: /site/*}, rewrite: "/{rest}", files: {bucket: site, fallback: a.txt}, cache: true}
              - {match: {path: /cache/*}, service: one, cache: {default-ttl: 1s, key: {ignore-parameters: [utm_*], headers: [X-Key]}}}
              - match: {path: /proxy/*}
                rewrite: "/v2/{rest}"
                request-headers: {set: {X-From: "{client} {host} {path} {query} {request-id}"}}
                service: one
              - match: {path: /split/*}
                split: [{service: one}, {service: two}]
                hash-by: cookie session
                mirror: {service: two, percent: 100}
              - {match: {path: "/subject/{id}"}, subject: "prices.{id}"}
              - {match: {path: /redirect/*}, redirect: {to: "https://{host}/{rest}"}}
              - {match: {host: "*.example.org", scheme: http}, redirect: {}}
              - {match: {path: "~/regex/(a|b|/)*", headers: {X-Key: "~(a|b)*"}, query: {q: "*"}}, answer: {text: fine}}
              - match: {path: /guard/*}
                answer: {text: fine}
                guard:
                  deny: [203.0.113.0/24]
                  deny-headers: [{name: X-Key, regex: "(a|b)*c"}]
                  rate: {limit: 100000/s, by: header, header: X-Key}
                  cors: {origins: ["https://*.example.org"], methods: [PUT]}
                  jwt: {keys: keys.json, issuers: [i], audiences: [a]}
              - {match: {path: /basic/*}, answer: {text: fine}, guard: {basic: {users: users.txt}}}
            """;

    private int port;

    @Override
    protected void start() throws IOException {
        port = FreePorts.take(2);
        Path folder = temporaryFolder();
        Path file = Files.createDirectory(folder.resolve("public")).resolve("a.txt");
        Files.writeString(file, "0123456789".repeat(200));
        Files.writeString(folder.resolve("users.txt"), "u:$pbkdf2-sha256$1000$AAAA$" + "A".repeat(43));
        Files.writeString(folder.resolve("keys.json"), """
                {"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": "k", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}
                """);
        Path config = Files.writeString(
                folder.resolve("edge.yaml"), CONFIG.replace("WEB", "" + port).replace("ORIGIN", "" + (port + 1)));
        TestCluster cluster = closing(TestCluster.ofSize(1)
                .with(ClusterCommands.REQUIRED)
                .with(new FilesComponent(), new MessagingComponent(), new GatewayComponent())
                .settings("edge: {config: '%s'}\nmessaging: {lame-duck: 1ms}".formatted(config))
                .start());
        ClusterCommands commands = new ClusterCommands(cluster);
        commands.done("files mb s3://site");
        commands.done("files cp " + file + " s3://site/a.txt");
    }

    @Override
    protected void accept(byte[] input) throws IOException {
        assertThat(Loopback.http(port, input)).doesNotStartWith("HTTP/1.1 500");
    }
}
