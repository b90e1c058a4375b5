package meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class YamlTextTest {
    @Test
    void a_key_is_appended_if_possible_and_otherwise_the_text_is_rewritten() {
        assertThat(YamlText.withKey("# Sales\nname: a", "home", "eu")).isEqualTo("# Sales\nname: a\nhome: eu\n");
        assertThat(YamlText.withKey("{name: a}", "home", "eu")).isEqualTo("name: a\nhome: eu\n");
        assertThat(YamlText.withKey("home: us", "home", "eu")).isEqualTo("home: eu\n");
    }

    @Test
    void only_the_operator_may_use_aliases() {
        String yaml = "a: &same {k: v}\nb: *same\n";

        assertThat(YamlText.parse(yaml).find("b.k").text()).isEqualTo("v");
        assertThatThrownBy(() -> YamlText.parseUntrusted(yaml)).hasMessage("line 2: YAML aliases are not supported");
        assertThatThrownBy(() -> YamlText.parseUntrusted("a: &key k\nb: {*key : v}"))
                .hasMessageContaining("YAML aliases are not supported");
    }

    @Test
    void aliases_that_expand_without_bounds_are_refused() {
        StringBuilder doubling = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 25; i++) {
            doubling.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }

        assertThatThrownBy(() -> YamlText.parse(doubling.toString())).hasMessageContaining("the aliases expand");
        assertThatThrownBy(() -> YamlText.parse("a: &a [*a]")).hasMessageContaining("the aliases expand");
    }

    @Test
    void an_escape_that_the_library_cannot_convert_is_a_problem_of_the_file() {
        assertThatThrownBy(() -> YamlText.parseUntrusted("a: \"\\UFFFFFFFF\""))
                .isInstanceOf(InvalidConfigException.class);
    }

    @Test
    void what_is_written_is_parsed_to_the_same_tree() {
        Tree tree = YamlText.parse("{a: 1.10, b: 'null', c: ~, d: ' x ', e: [yes, '', \"two\\nlines\"], f: {}}");

        assertThat(YamlText.parse(YamlText.write(tree.json())).json()).isEqualTo(tree.json());
    }
}
