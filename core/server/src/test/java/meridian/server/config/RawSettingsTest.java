package meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import meridian.server.config.RawSettings.Value;
import org.junit.jupiter.api.Test;

class RawSettingsTest {
    @Test
    void values_are_found_with_their_lines_and_without_secrets() {
        RawSettings found = RawSettings.in("""
                node: {id: "${env:NAME}"}
                cluster:
                  members: [{id: n1, peer: a}, {id: n2}]
                kafka:
                  settings: {ssl.key.password: abc, num.io.threads: 8}
                peer: {secret-file: s.txt}
                """);

        assertThat(found.get("node.id")).contains(new Value("${env:NAME}", 1));
        assertThat(found.get("cluster.members")).contains(new Value("{id: n1, peer: a}, {id: n2}", 3));
        assertThat(found.get("kafka.settings"))
                .contains(new Value("{ssl.key.password: (hidden), num.io.threads: 8}", 5));
        assertThat(found.get("peer.secret-file")).contains(new Value("s.txt", 6));
        assertThat(RawSettings.in("").get("node")).isEmpty();
    }

    @Test
    void a_missing_key_has_the_line_of_its_nearest_group() {
        RawSettings found = RawSettings.in("a: 1\nb:\n  c: 1\n  d.e: {f: 1}\n");

        assertThat(found.get("b.d.e.g")).isEmpty();
        assertThat(found.lineOf("b.d.e.g")).isEqualTo(4);
        assertThat(found.lineOf("b.d")).isEqualTo(3);
        assertThat(found.lineOf("z")).isEqualTo(1);
    }
}
