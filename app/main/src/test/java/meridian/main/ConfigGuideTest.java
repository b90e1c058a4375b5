package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.node.ConfigGuide;
import meridian.node.NodeConfig;
import org.junit.jupiter.api.Test;

class ConfigGuideTest {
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
