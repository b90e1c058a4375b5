package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import meridian.server.config.ConfigFile;
import meridian.server.config.InvalidConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayConfigTest {
    private static String problems(String yaml) {
        return String.valueOf(catchThrowableOfType(
                        InvalidConfigException.class,
                        () -> ConfigFile.read(yaml, Path.of("/etc/edge"), GatewayConfig::read))
                .getMessage());
    }

    @Test
    void each_unknown_service_is_reported_with_its_line() {
        assertThat(problems("""
                        listeners:
                          web: {address: "127.0.0.1:0"}
                          sql: {address: "127.0.0.1:0", protocol: tcp, service: mysql}
                        services:
                          api: {endpoints: ["127.0.0.1:1"]}
                          posts: {endpoints: ["127.0.0.1:1"]}
                        routes:
                          - {match: {path: /a}, service: apis}
                          - split: [{service: api}, {service: post}]
                          - {service: api, mirror: {service: zebra, percent: 1}}
                        """)).isEqualTo("""
                        line 3: listeners.sql.service: there is no mysql in services: known are [api, posts]
                        line 8: routes.service: there is no apis in services: did you mean api?
                        line 9: routes.split.service: there is no post in services: did you mean posts?
                        line 10: routes.mirror.service: there is no zebra in services: known are [api, posts]""");
    }

    @ParameterizedTest
    @CsvSource({"ftp://a/b, not by ftp", "http://a/b, write https", "file://a/b, must be on this machine"})
    void unavailable_jwt_keys_are_refused_before_the_start(String keys, String problem) {
        assertThat(problems("""
                        listeners: {web: {address: "127.0.0.1:0"}}
                        routes:
                          - answer: {text: a}
                            guard: {jwt: {keys: "%s"}}
                        """.formatted(keys))).startsWith("line 4: ").contains(problem);
    }
}
