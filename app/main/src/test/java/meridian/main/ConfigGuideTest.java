package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import meridian.node.ConfigGuide;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;

class ConfigGuideTest {
    private static final Path GUIDE = Path.of("../../docs/guides/configuration.md");

    @Test
    void the_committed_guide_matches_the_generated_one() throws IOException {
        assertThat(Files.readString(GUIDE))
                .as("run ./meridian config docs and commit the result")
                .isEqualTo(ConfigGuide.markdown(Components.ALL));
    }

    @Test
    void the_guide_explains_keys_of_all_depths_in_whole_sentences() {
        assertThat(ConfigGuide.markdown(Components.ALL))
                .contains("### `node.id`", "### `client.tls.certificate`", "### `store.requests.bytes-max`")
                .contains("Takes one of error, warn, info, debug. Default: `info`.");
        ConfigGuide.schema(Components.ALL)
                .findValuesAsText("description")
                .forEach(meaning -> assertThat(meaning).endsWith("."));
    }

    @Test
    void the_example_in_the_guide_is_valid() {
        assertThat(NodeConfig.read(ConfigGuide.EXAMPLE, Path.of("/"), Components.ALL)
                        .cluster()
                        .members())
                .hasSize(3);
    }
}
