package meridian.cli.join;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;

class SharedSettingsTest {
    @Test
    void a_new_node_copies_what_does_not_describe_the_other_machine() {
        String other = """
                node: {id: n1, zone: a, data: /mnt/one, region: eu}
                production: {host: 10.0.0.1, names: [one.example.org], domain: example.org}
                cluster: {name: shop}
                peer: {listen: "10.0.0.1:7000"}
                client: {listen: "0.0.0.0:7001", advertised-host: one}
                metrics: {listen: "127.0.0.1:7002"}
                """;

        assertThat(JoinCommand.sharedSettings(YamlText.parse(other), "10.0.0.2"))
                .isEqualTo(YamlText.parse("""
                node: {region: eu}
                production: {domain: example.org}
                cluster: {name: shop}
                peer: {listen: "10.0.0.2:7000"}
                client: {listen: "0.0.0.0:7001"}
                metrics: {listen: "127.0.0.1:7002"}
                """).json());
    }
}
