package meridian.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import meridian.server.config.ConfigFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The examples in the guides and their references are valid. */
class GuideTest {
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^```yaml\n(.*?)^```$");

    @ParameterizedTest
    @CsvSource({"edge.md, 10", "cdn.md, 4"})
    void every_example_is_a_configuration(String guide, int count) throws IOException {
        String text = Files.readString(Path.of("../../docs/guides", guide))
                + Files.readString(Path.of("../../docs/reference", guide));
        List<String> examples = EXAMPLE.matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(example -> !isOfNode(example))
                .toList();
        assertThat(examples).hasSizeGreaterThan(count);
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
