package meridian.component;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashRecordsTest {
    @Test
    void the_highest_count_of_each_item_is_read_and_foreign_files_are_ignored(@TempDir Path folder) throws IOException {
        CrashRecords records = new CrashRecords(Machine.disk(), folder);
        CrashRecords.Crashes twice = new CrashRecords.Crashes(2, Quarantine.Scope.CLUSTER);
        records.write("runs/shop.report@1", new CrashRecords.Crashes(1, Quarantine.Scope.CLUSTER));
        records.write("runs/shop.report@1", twice);
        records.write("runs/shop.report@10", twice);
        Files.createFile(folder.resolve("1-NODE-%zz"));

        records.delete("runs/shop.report@10");

        assertThat(records.read()).isEqualTo(Map.of("runs/shop.report@1", twice));
    }
}
