package meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RawSettingsTest {
    @Test
    void values_are_found_with_their_lines_and_without_secrets() {
        Map<String, RawSettings> found = RawSettings.in("""
                node: {id: "${env:NAME}"}
                cluster:
                  members: [{id: n1, peer: a}, {id: n2}]
                kafka:
                  settings: {ssl.key.password: abc, num.io.threads: 8}
                peer: {secret-file: s.txt}
                """);

        assertThat(found)
                .containsEntry("node.id", new RawSettings("${env:NAME}", 1))
                .containsEntry("cluster.members", new RawSettings("{id: n1, peer: a}, {id: n2}", 3))
                .containsEntry("kafka.settings", new RawSettings("{ssl.key.password: (hidden), num.io.threads: 8}", 5))
                .containsEntry("peer.secret-file", new RawSettings("s.txt", 6));
        assertThat(RawSettings.in("")).isEmpty();
    }
}
