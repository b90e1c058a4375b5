package meridian.deploy.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import meridian.run.ProcessSpec;
import meridian.server.Json;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProgramsTest {
    private static final String POLICY =
            "{min: 2, max: 9, signals: {rate: {target: 50}}, schedules: [{start: 0 8 * * *, end: 0 9 * * *, min: 4}]}";

    private static Programs parse(String instances) {
        String sections = """
                services:
                  web:
                    command: [app]
                    instances: %s
                jobs:
                  report: {command: [app], secrets: KEY}
                """.formatted(instances);
        return Programs.parse("shop", YamlText.parse(sections), List.of("eu"));
    }

    @Test
    void services_and_jobs_equal_their_stored_copies() {
        Programs programs = parse(POLICY);

        assertThat(Json.decode(Json.encode(programs), Programs.class)).isEqualTo(programs);
    }

    @Test
    void a_policy_that_version_1_0_0_stored_as_yaml_is_no_change() {
        ObjectNode stored = (ObjectNode) Json.tree(parse(POLICY));
        stored.withObject("/services/web").put("policy", POLICY);

        assertThat(Json.decode(Json.encode(stored), Programs.class))
                .isEqualTo(parse(POLICY))
                .isNotEqualTo(parse("{min: 2}"));
    }

    @Test
    void only_a_key_that_older_nodes_would_drop_needs_a_finished_upgrade() {
        assertThat(service("health-interval: 5s").needsFinishedUpgrade()).isTrue();
        assertThat(service("update-order: stop-first").needsFinishedUpgrade()).isTrue();
        assertThat(service("health: /").needsFinishedUpgrade()).isFalse();
    }

    @Test
    void an_interval_without_a_health_check_is_refused() {
        assertThatThrownBy(() -> service("health: none, health-interval: 5s")).hasMessageContaining("has no effect");
    }

    private static ProcessSpec service(String keys) {
        Tree file = YamlText.parse("services: {web: {command: [app], " + keys + "}}");
        return Programs.parse("shop", file, List.of("eu"))
                .processes()
                .values()
                .iterator()
                .next()
                .spec();
    }

    @Test
    void an_inconsistent_policy_is_refused_with_its_line() {
        assertThatThrownBy(() -> parse("{min: 3, max: 2}"))
                .hasMessageContainingAll("line 4", "max: must be at least 1, and at least min");
        assertThatThrownBy(() -> parse("{signals: {busy: {target: 1}}}"))
                .hasMessageContaining("needs the pipeline driver");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            after: [c]                 | port: 1                | there is no service c
            after: [b]                 | after: [a]             | would wait for itself
            after: [b]                 | health: none           | b needs a port
            after: [b]                 | instances: {min: 0, max: 1, signals: {rate: {target: 1}}} | at least one instance
            after: [b], before: [init] | before: [init]         | keep only one
            """)
    void a_start_order_that_would_wait_forever_is_refused(String a, String b, String problem) {
        Tree file = YamlText.parse("services: {a: {command: [a], %s}, b: {command: [b], %s}}".formatted(a, b));

        assertThatThrownBy(() -> Programs.parse("shop", file, List.of("eu"))).hasMessageContaining(problem);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"etc/key", "/etc/../proc/key", "/proc/key", "/run/meridian/key", "'/key:rw'", "'/key,z'", "/"})
    void a_file_cannot_change_its_mount_or_the_folders_of_the_system(String path) {
        assertThatThrownBy(() -> service("image: localhost/a, secret-files: {" + path + ": KEY}"))
                .hasMessageContaining("is not a path");
    }

    @Test
    void a_survivor_takes_what_cannot_run_in_its_region_unless_that_has_a_volume() {
        Programs programs = Programs.parse("shop", YamlText.parse("""
                services:
                  lost: {command: [app], regions: [eu], near: shop}
                  spread: {command: [app]}
                  stored: {command: [app], volumes: {data: {path: /data, size: 1GiB}}}
                jobs:
                  report: {command: [app], regions: [eu]}
                """), List.of("eu", "us"));

        Programs moved = programs.movedTo("us").near(_ -> Optional.of("us"));

        assertThat(moved.regionsOf("lost")).containsExactly("us");
        assertThat(moved.regionsOf("spread")).containsExactly("eu", "us");
        assertThat(moved.regionsOf("stored")).containsExactly("eu");
        assertThat(moved.regionsOf("report")).containsExactly("us");
    }
}
