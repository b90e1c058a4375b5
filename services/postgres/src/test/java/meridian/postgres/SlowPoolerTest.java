package meridian.postgres;

import static meridian.testkit.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import meridian.base.Machine;
import meridian.postgres.server.Installation;
import meridian.testcluster.TestCluster;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Timeout(180)
class SlowPoolerTest {
    @Test
    void a_pooler_that_starts_slowly_is_not_restarted(@TempDir Path folder) throws IOException {
        Databases.assumeInstalled();
        Path program = Files.writeString(
                folder.resolve("pgbouncer"), "#!/bin/sh\nsleep 12\nexec /usr/sbin/pgbouncer \"$@\"\n");
        for (Path path : List.of(folder, program)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Path installed = Installation.find(List.of(), Machine.disk()).getFirst().folder();

        try (Databases shop = new Databases(TestCluster.ofSize(1), "binaries: [%s, %s]".formatted(folder, installed))) {
            await(
                    true,
                    () -> Assertions.catchThrowable(
                                    () -> Databases.query(shop.port(0), "shop.pooler", "any", "SELECT 1"))
                            == null);
        }
    }
}
