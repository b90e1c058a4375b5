package meridian.store.rocks;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.store.MachineFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalTableTest {
    @Test
    void a_table_whose_log_is_empty_after_a_write_is_damaged(@TempDir Path folder) {
        Disk disk = Machine.disk();
        LocalTable.create(folder, MachineFixture.SMALL, disk);
        try (LocalTable table = new LocalTable(folder, MachineFixture.SMALL, disk)) {
            table.write(List.of(), Map.of(Bytes.utf8("key"), Bytes.utf8("value")));
        }
        for (Path file : disk.list(folder)) {
            if (file.toString().endsWith(".log")) {
                disk.replace(file, new byte[0]);
            }
        }

        assertThatThrownBy(() -> new LocalTable(folder, MachineFixture.SMALL, disk))
                .isInstanceOf(DamagedData.class)
                .hasMessageContaining("its log ends at write 0 of 1");
    }
}
