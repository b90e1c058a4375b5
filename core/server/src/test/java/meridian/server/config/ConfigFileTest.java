package meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConfigFileTest {
    private record Shop(
            String name,
            Duration open,
            List<Integer> shelves,
            Map<String, ConnectionGate> doors,
            Optional<ConnectionGate> exit) {
        static Shop read(Fields fields) {
            return new Shop(
                    fields.required("name", Kinds.NAME, "What stands above the entrance."),
                    fields.value("open", Kinds.DURATION, "8h", "How long it is open."),
                    fields.values("shelves", Kinds.COUNT, "Their numbers."),
                    fields.named("doors", ConnectionGate::read, "Where to enter."),
                    fields.optionalGroup("exit", ConnectionGate::read, "Where to leave."));
        }
    }

    private record ConnectionGate(int width, int height) {
        ConnectionGate {
            if (width > height) {
                throw new IllegalArgumentException("width " + width + " exceeds height " + height + ": turn it");
            }
        }

        static ConnectionGate read(Fields fields) {
            return new ConnectionGate(
                    fields.value("width", Kinds.COUNT, "1", "In metres."),
                    fields.value("height", Kinds.COUNT, "2", "In metres."));
        }
    }

    @Test
    void a_file_is_parsed_into_its_configuration() {
        Shop shop = read("""
                name: corner
                shelves: [3, 4]
                doors:
                  front: {width: 2}
                  back:
                """);
        assertThat(shop)
                .isEqualTo(new Shop(
                        "corner",
                        Duration.ofHours(8),
                        List.of(3, 4),
                        Map.of("front", new ConnectionGate(2, 2), "back", new ConnectionGate(1, 2)),
                        Optional.empty()));
    }

    @Test
    void one_value_stands_for_a_list_of_one() {
        assertThat(read("{name: corner, shelves: 7}").shelves()).containsExactly(7);
    }

    @Test
    void all_errors_are_reported_at_once_with_their_lines() {
        assertThat(problems("""
                open: late
                shelfs: 7
                doors:
                  front:
                    width: 3
                  back:
                    width: 1
                    width: 2
                exit: left
                """))
                .containsExactly(
                        "line 1: name: is missing; expected a name of letters, digits, dots, dashes and underscores",
                        "line 1: open: 'late' is not a duration such as 500ms, 10s, 5m or 1h",
                        "line 2: shelfs: no such key; did you mean shelves?",
                        "line 4: doors.front: width 3 exceeds height 2: turn it",
                        "line 8: doors.back.width: is set twice",
                        "line 9: exit: keys belong here, not 'left'");
    }

    @Test
    void values_can_have_user_defined_names() {
        Fields.Part<Map<String, Integer>> part = fields -> fields.namedValues("prices", Kinds.COUNT, "In cents.");
        assertThat(ConfigFile.read("prices: {bread: 300, Élan: 7}", Path.of(""), part))
                .containsExactly(Map.entry("bread", 300), Map.entry("Élan", 7));
        assertThatThrownBy(() -> ConfigFile.read("prices:\n  bread: a lot", Path.of(""), part))
                .hasMessage("line 2: prices.bread: 'a lot' is not a whole number from 1");
        assertThatThrownBy(() -> ConfigFile.read("prices: 7", Path.of(""), part))
                .hasMessage("line 1: prices: names belong here, each with its value");
        assertThat(Description.of(part, "Prices").toString())
                .contains("\"additionalProperties\":{\"type\":\"integer\"");
    }

    @Test
    void the_environment_can_fill_in_values() {
        Map<String, String> environment = Map.of("SHOP", "corner", "SIGN", "${env:SHOP}$1", "NOTHING", "");
        assertThat(read("name: \"the-${env:SHOP}\"", environment).name()).isEqualTo("the-corner");
        assertThat(read("{name: corner, shelves: \"${env:NOTHING:-7}\"}", environment)
                        .shelves())
                .containsExactly(7);
        assertThatThrownBy(() -> read("{name: corner, shelves: \"${env:SIGN}\"}", environment))
                .hasMessageContaining("shelves: '${env:SHOP}$1' is not");
        assertThatThrownBy(() -> read("name: \"${env:NOTHING}\"", environment))
                .hasMessage("line 1: name: there is no variable NOTHING in the environment");
        assertThatThrownBy(() -> read("name: \"${env:PATH}\"")).hasMessageContaining("no variable PATH");
    }

    @Test
    void invalid_yaml_is_reported_with_its_line() {
        assertThat(problems("name: corner\nopen: [")).singleElement().asString().startsWith("line 2: this is not YAML");
    }

    @Test
    void the_same_code_generates_the_schema() {
        assertThat(Description.of(Shop::read, "A shop").toPrettyString())
                .contains("\"required\" : [ \"name\" ]", "\"default\" : \"8h\"", "\"description\" : \"In metres.\"");
    }

    private static Shop read(String yaml) {
        return ConfigFile.read(yaml, Path.of(""), Shop::read);
    }

    private static Shop read(String yaml, Map<String, String> environment) {
        return ConfigFile.read(yaml, Path.of(""), name -> Optional.ofNullable(environment.get(name)), Shop::read);
    }

    private static List<String> problems(String yaml) {
        return catchThrowableOfType(InvalidConfigException.class, () -> read(yaml)).problems().stream()
                .map(InvalidConfigException.Problem::toString)
                .toList();
    }
}
