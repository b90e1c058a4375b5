package meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class YamlTreeTest {
    @Test
    void a_key_is_appended_if_possible_and_otherwise_the_text_is_rewritten() {
        assertThat(YamlTree.withKey("# Sales\nname: a", "home", "eu")).isEqualTo("# Sales\nname: a\nhome: eu\n");
        assertThat(YamlTree.withKey("{name: a}", "home", "eu")).isEqualTo("name: a\nhome: eu\n");
        assertThat(YamlTree.withKey("home: us", "home", "eu")).isEqualTo("home: eu\n");
    }
}
