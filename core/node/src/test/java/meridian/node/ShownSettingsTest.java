package meridian.node;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;

class ShownSettingsTest {
    private static final Tree FILE = YamlText.parse("""
            node: {id: "${env:NAME}"}
            cluster:
              members: [{id: n1, peer: a}, {id: n2}]
            kafka:
              settings: {ssl.key.password: abc, num.io.threads: 8}
            peer: {secret-file: s.txt}
            """);

    private static String shown(String path) {
        return ConfigGuide.withoutSecrets(path, FILE.find(path));
    }

    @Test
    void values_are_shown_as_they_were_written_but_without_secrets() {
        assertThat(shown("node.id")).isEqualTo("${env:NAME}");
        assertThat(shown("cluster.members")).isEqualTo("{id: n1, peer: a}, {id: n2}");
        assertThat(shown("kafka.settings")).isEqualTo("{ssl.key.password: (hidden), num.io.threads: 8}");
        assertThat(shown("peer.secret-file")).isEqualTo("s.txt");
    }
}
