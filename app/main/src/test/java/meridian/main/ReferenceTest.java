package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.component.Component;
import meridian.server.Json;
import meridian.terminal.Terminal;
import org.junit.jupiter.api.Test;

/** Compares the generated pages and the stability labels in {@code docs} with the code. */
class ReferenceTest {
    private static final Path HOME = Path.of("absent");
    private static final Path DOCS = Path.of("../../docs");

    private final Terminal terminal = new Terminal(Components.ALL);

    private static void assertPage(String name, String generated) throws IOException {
        Path page = DOCS.resolve("reference").resolve(name);
        if (Boolean.getBoolean("meridian.update")) {
            Files.writeString(page, generated);
        }
        assertThat(Files.readString(page).equals(generated))
                .as("run ./meridian test ReferenceTest -Dmeridian.update=true, and commit the result")
                .isTrue();
    }

    @Test
    void the_page_of_settings_is_what_the_command_prints() throws IOException {
        assertThat(terminal.execute(HOME, "config", "docs")).isZero();

        assertPage("configuration.md", terminal.out());
    }

    @Test
    void the_page_of_commands_has_their_help() throws IOException {
        assertPage("commands.md", new CommandReference(terminal.commandLine(HOME)).markdown());
    }

    @Test
    void the_page_of_the_api_has_the_openapi_document() throws IOException {
        assertPage("api.md", ApiReference.markdown(Json.read(Files.readString(DOCS.resolve("openapi.json")))));
    }

    @Test
    void each_component_has_the_same_label_on_the_page_of_stability() throws IOException {
        String page = Files.readString(DOCS.resolve("reference/stability.md"));

        for (Component<?> component : Components.ALL) {
            assertThat(page)
                    .containsPattern("`%s`[^|]* \\| %s \\|"
                            .formatted(component.name(), component.isPreview() ? "preview" : "stable"));
        }
    }

    @Test
    void the_help_lists_preview_commands_as_such() {
        terminal.execute(HOME, "--help");

        assertThat(terminal.out()).containsPattern("flow +\\(preview\\) Runs").containsPattern("cache +Reads");
    }

    @Test
    void a_subcommand_of_a_preview_component_says_so() {
        terminal.execute(HOME, "flow", "list", "--help");

        assertThat(terminal.out()).contains("This is a preview");
    }

    @Test
    void a_command_of_a_stable_component_has_no_label() {
        terminal.execute(HOME, "cache", "get", "--help");

        assertThat(terminal.out()).contains("Usage:").doesNotContain("preview");
    }
}
