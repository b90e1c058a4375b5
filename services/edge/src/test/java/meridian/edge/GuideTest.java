package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import meridian.server.config.ConfigFile;
import org.junit.jupiter.api.Test;

/** The examples in {@code docs/guides/edge.md} are valid. */
class GuideTest {
    private static final Path GUIDE = Path.of("../../docs/guides/edge.md");
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^```yaml\n(.*?)^```$");

    @Test
    void every_example_is_a_configuration() throws IOException {
        List<String> examples = EXAMPLE.matcher(Files.readString(GUIDE))
                .results()
                .map(found -> found.group(1))
                .filter(example -> !isOfNode(example))
                .toList();
        assertThat(examples).hasSizeGreaterThan(10);
        for (String example : examples) {
            assertThatCode(() -> ConfigFile.read(example, Path.of("/etc/edge"), GatewayConfig::read))
                    .as(example)
                    .doesNotThrowAnyException();
        }
    }

    /** A node's own configuration has other keys, and a guide and test of its own. */
    private static boolean isOfNode(String example) {
        return example.startsWith("edge:");
    }
}
