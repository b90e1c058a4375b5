package meridian.deploy.compose;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import meridian.testkit.fuzz.FuzzTarget;

class ComposeImportFuzzTest extends FuzzTarget {
    @Override
    protected void accept(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        try {
            var _ = ComposeImport.convert(
                    text, "wiki", URI.create("http://wiki"), new ComposeImportTest.Files(Map.of()));
        } catch (IllegalArgumentException _) {
            // The file is refused.
        }
    }
}
