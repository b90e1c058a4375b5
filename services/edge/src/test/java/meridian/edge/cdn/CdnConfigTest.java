package meridian.edge.cdn;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import meridian.edge.Gateway;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayContext;
import meridian.server.config.ConfigFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CdnConfigTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            routes: [{answer: {}, cache: true}]                                  | cache has no effect
            routes: [{files: {folder: a}, cache: often}]                         | routes.cache
            routes: [{files: {}}]                                                | exactly one of folder and bucket
            routes: [{files: {bucket: site}}]                                    | run the gateway in a node
            cache: {purge-roles: [ops]}                                          | run the gateway in a node
            cache: {purge-token: short}                                          | 16 or more characters
            cache: {slice: 2MiB, object-max: 1MiB}                               | slice exceeds object-max
            acme: {domains: example.org, accept-terms: true}                     | go together
            acme: {domains: example.org, accept-terms: false}                    | accept-terms must be true
            acme: {domains: '*.example.org', accept-terms: true}                 | no wildcards
            services: {a: {endpoints: 'a:1', balance: {by: nearest}}}            | requires regions: list them
            """)
    void what_cannot_work_is_refused_with_the_reason(String yaml, String reason) {
        assertThatThrownBy(() -> Gateway.start(
                                ConfigFile.read(
                                        "listeners: {web: {address: '127.0.0.1:0'}}\n" + yaml,
                                        Path.of(""),
                                        GatewayConfig::read),
                                GatewayContext.alone())
                        .close())
                .hasMessageContaining(reason);
    }

    @Test
    void http3_needs_tls() {
        assertThatThrownBy(() -> ConfigFile.read(
                        "listeners: {web: {address: '127.0.0.1:0', http3: true}}", Path.of(""), GatewayConfig::read))
                .hasMessageContaining("http3 needs protocol http and tls");
    }
}
