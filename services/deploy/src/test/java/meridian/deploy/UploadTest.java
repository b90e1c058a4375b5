package meridian.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.Random;
import meridian.base.Hashes;
import meridian.base.Machine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("node")
@EnabledOnOs(OS.LINUX)
class UploadTest {
    private static final String JOB = "jobs: {hash: {build: web, command: [sha256sum, z-large]}}";

    @Test
    void only_the_changed_parts_of_a_build_are_sent_although_the_others_have_moved() {
        byte[] large = new byte[13 << 20];
        new Random(1).nextBytes(large);
        try (AppCluster app = new AppCluster("", "", "eu")) {
            app.version("one");
            Machine.disk().replace(app.cluster.home().resolve("web/z-large"), large);
            assertThat(app.deploy("one", JOB)).contains("Uploading web (13").doesNotContain("were new");

            large[large.length / 2]++;
            Machine.disk().replace(app.cluster.home().resolve("web/z-large"), large);

            assertThat(app.deploy("a longer one", JOB)).containsPattern("of which [\\d.]+ KiB were new");
            assertThat(app.commands.done("app run shop hash"))
                    .contains(HexFormat.of().formatHex(Hashes.sha256().digest(large)));
        }
    }
}
