package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Machine;
import meridian.edge.route.RouteConfig;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredLimitsTest {
    private static final String REFUSED = "is not below a folder that edge.folders names";

    private static final long HEAP_BYTES = 640 << 20;

    private final Path allowed;
    private final StoredLimits limits;

    StoredLimitsTest(@TempDir Path home) throws IOException {
        allowed = Files.createDirectory(home.resolve("www"));
        Files.createSymbolicLink(allowed.resolve("out"), home);
        Files.createSymbolicLink(allowed.resolve("dangling"), home.resolve("absent"));
        limits = new StoredLimits(List.of(allowed), List.of("site"));
    }

    private GatewayConfig parse(String text) {
        return limits.read(YamlText.parseUntrusted(text), Machine.disk(), GatewayConfig::read);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "routes: [{files: {folder: /}}]",
                "access-log: {file: /a}",
                "data: /a",
                "guard: {basic: {users: /a}}",
                "guard: {jwt: {keys: /a}}",
                "guard: {jwt: {keys: 'file:///a'}}",
                "kubernetes: {url: 'https://a.org', token-file: /a}",
                "listeners: {a: {address: '127.0.0.1:1', tls: {certificates: {certificate: a, key: /a}}}}",
                "services: {a: {endpoints: ['127.0.0.1:1'], tls: {trust: /a}}}"
            })
    void no_setting_names_a_file_outside_the_folders(String text) {
        assertThatThrownBy(() -> parse(text)).hasMessageContaining(REFUSED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"../a", "../www2/a", "out/a", "dangling", "dangling/a", "absent/../../a", "absent/../out/a"})
    void links_and_parents_do_not_lead_outside(String path) {
        assertThatThrownBy(() -> parse("access-log: {file: " + path + "}")).hasMessageContaining(REFUSED);
    }

    @Test
    void a_relative_path_starts_at_the_first_folder() {
        assertThat(parse("access-log: {file: logs/access.log}")
                        .accessLog()
                        .orElseThrow()
                        .file())
                .isEqualTo(allowed.resolve("logs/access.log"));
    }

    private List<RouteConfig> serving(String bucket) {
        return parse("routes: [{files: {bucket: " + bucket + "}}]").routes();
    }

    @Test
    void the_key_serves_only_the_listed_buckets() {
        limits.requireBuckets(serving("site"), serving("private"));

        assertThatThrownBy(() -> limits.requireBuckets(serving("private"), List.of()))
                .hasMessageContaining("edge.buckets");
    }

    @Test
    void no_application_serves_the_system_bucket() {
        assertThatThrownBy(() -> limits.requireBuckets(List.of(), serving("meridian-system")))
                .hasMessageContaining("cannot be served");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "guard: {rate: {limit: 1/s, clients-max: 2000000000}}",
                "routes: [{answer: {text: a}, guard: {basic: {users: users, clients-max: 2000000000}}}]",
                "guard: {jwt: {keys: keys, issuers: a, audiences: a, threads: 100000}}",
                "access-log: {file: a.log, waiting-max: 2000000000}",
                "guard: {jwt: {keys: keys, issuers: a, audiences: a, keys-max: 1GiB}}",
                "http: {kept-body-max: 1GiB}",
                "http: {headers-max: 1GiB}",
                "loops: {threads: 1000}"
            })
    void no_setting_takes_the_heap(String text) {
        assertThatThrownBy(() -> StoredLimits.requireMemory(parse(text), HEAP_BYTES))
                .hasMessageContaining("of memory");
    }

    @Test
    void the_memory_of_all_routes_counts_together() {
        String route = "{answer: {text: a}, guard: {rate: {limit: 1/s}}},";
        StoredLimits.requireMemory(parse("routes: [" + route.repeat(20) + "]"), HEAP_BYTES);

        assertThatThrownBy(() -> StoredLimits.requireMemory(parse("routes: [" + route.repeat(500) + "]"), HEAP_BYTES))
                .hasMessageContaining("of memory");
    }

    @Test
    void the_regular_expressions_of_a_text_are_limited_together() {
        assertThatThrownBy(() -> parse("guard: {deny-headers: [" + "{name: a, regex: 'a{999}'},".repeat(2000) + "]}"))
                .hasMessageContaining("regular expressions");
    }

    @Test
    void a_route_cannot_repeat_a_request_thousands_of_times() {
        assertThatThrownBy(() -> parse("routes: [{redirect: {to: '/" + "{path}".repeat(10_000) + "'}}]"))
                .hasMessageContaining("placeholders");
    }
}
