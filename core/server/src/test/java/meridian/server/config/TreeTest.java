package meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.server.Json;
import meridian.server.config.InvalidConfigException.Problem;
import org.junit.jupiter.api.Test;

class TreeTest {
    private static final Tree FILE = YamlText.parse("""
            name: shop
            # The lines of a comment count.
            gateway:
              version: 1.10
              routes:
                - {port: 80}
                - port: eighty
              a.b: {c: 1}
            """);

    private static List<Integer> ports(Fields fields) {
        var _ = fields.optional("version", Kinds.TEXT, "");
        return fields.groups("routes", route -> route.required("port", Kinds.COUNT, ""), "");
    }

    @Test
    void a_node_knows_its_path_its_line_and_its_text() {
        Tree port = FILE.get("gateway").get("routes").elements().getLast().get("port");

        assertThat(port.problem("is wrong")).isEqualTo(Problem.at(7, "gateway.routes.1.port", "is wrong"));
        assertThat(FILE.find("gateway.routes.1.port").text()).isEqualTo("eighty");
        assertThat(FILE.find("gateway.version").text()).isEqualTo("1.10");
    }

    @Test
    void an_absent_key_has_its_own_path_and_the_line_of_its_nearest_group() {
        Tree absent = FILE.find("gateway.a.b.d");

        assertThat(absent.isNothing()).isTrue();
        assertThat(absent.problem("is missing")).isEqualTo(Problem.at(8, "gateway.a.b.d", "is missing"));
        assertThat(FILE.find("z").line()).isEqualTo(1);
    }

    @Test
    void a_changed_subtree_is_read_with_the_lines_of_the_file() {
        Tree gateway = FILE.get("gateway").without(Set.of("a.b")).with("version", Json.tree("2"));

        List<Problem> problems = ConfigFile.draft(gateway, TreeTest::ports).problems();

        assertThat(problems.stream().map(gateway::inWhole))
                .containsExactly(new Problem(
                        7, "gateway.routes.1.port", "gateway: routes.port: 'eighty' is not a whole number from 1"));
    }

    @Test
    void each_failed_check_within_a_group_has_the_path_of_its_key() {
        Draft<Boolean> draft = ConfigFile.draft(
                FILE.only(Set.of("gateway")).map(each -> each.only(Set.of("version"))),
                top -> top.group(
                        "gateway",
                        gateway -> {
                            var _ = gateway.optional("version", Kinds.TEXT, "");
                            gateway.check(false, "version", "it is old");
                            gateway.check(false, "version", "it is unsafe");
                            return true;
                        },
                        ""));

        assertThat(draft.problems()).extracting(Problem::path).containsExactly("gateway.version", "gateway.version");
    }

    @Test
    void a_problem_without_a_line_gets_that_of_its_path() {
        assertThat(FILE.get("gateway")
                        .inWhole(Problem.at(0, "version", "is old"))
                        .line())
                .isEqualTo(4);
    }

    @Test
    void json_is_read_like_a_file_but_has_no_lines() {
        Tree valid = Tree.of(Json.tree(Map.of("routes", List.of(Map.of("port", 80), Map.of("port", "443")))));
        Tree invalid = Tree.of(Json.tree(Map.of("routes", List.of(Map.of("port", 80), Map.of("port", true)))));

        assertThat(ConfigFile.read(valid, TreeTest::ports)).containsExactly(80, 443);
        assertThat(valid.json())
                .isEqualTo(YamlText.parse("routes: [port: 80, port: 443]").json());
        assertThat(ConfigFile.draft(invalid, TreeTest::ports).problems())
                .containsExactly(new Problem(0, "routes.1.port", "routes.port: 'true' is not a whole number from 1"));
    }

    @Test
    void json_from_a_client_has_the_limits_of_a_file() {
        assertThatThrownBy(() -> Tree.ofUntrusted(Json.tree(Map.of("a", List.of("x".repeat(64 << 10))))))
                .hasMessageContaining("larger than 64 KiB");
        assertThatThrownBy(() -> Tree.ofUntrusted(Json.tree(Map.of("a", Map.of("k".repeat(1025), "")))))
                .hasMessageContaining("more than 1024 characters");
    }
}
