package meridian.deploy.build;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import meridian.testkit.fuzz.FuzzTarget;

class BuildArchiveFuzzTest extends FuzzTarget {
    @Override
    protected void accept(byte[] input) throws IOException {
        try {
            BuildArchive.read(new ByteArrayInputStream(input), Optional.empty());
        } catch (IllegalArgumentException _) {
            // The archive is refused.
        }
    }
}
