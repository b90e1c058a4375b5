package meridian.component;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedCopiesTest {
    private final Disk disk = Machine.disk();
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    Path folder;

    private DamagedCopies start() {
        return new DamagedCopies(new NodeId("n1"), folder, disk, nanos::get);
    }

    private void setAside(DamagedCopies copies, String file) {
        disk.replace(folder.resolve("replica").resolve(file), new byte[1]);
        copies.found("group 1", "a bit has changed", DamagedCopies.WAITING);
        copies.setAside("group 1", List.of(folder.resolve("replica")));
    }

    @Test
    void a_repaired_copy_is_still_whole_after_a_restart() {
        DamagedCopies before = start();
        setAside(before, "file");
        before.repaired("group 1");

        DamagedCopies after = start();

        assertThat(after.awaitsRepair("group 1")).isFalse();
        assertThat(after.status().orElseThrow().problems().getFirst().text()).contains("Cause: a bit has changed. ");
    }

    @Test
    void only_the_last_copy_is_kept_and_only_until_an_hour_after_the_repair() {
        setAside(start(), "first");
        setAside(start(), "second");
        DamagedCopies copies = start();
        nanos.addAndGet(Duration.ofDays(1).toNanos());
        copies.expire();
        assertThat(disk.walk(folder.resolve("damaged/group-1")))
                .singleElement()
                .matches(file -> file.endsWith("second"));
        assertThat(copies.status().orElseThrow().state()).isEqualTo(ComponentStatus.State.DEGRADED);

        copies.repaired("group 1");
        copies.expire();
        assertThat(copies.status().orElseThrow().summary()).isEqualTo("group 1 was rebuilt");

        nanos.addAndGet(Duration.ofMinutes(61).toNanos());
        copies.expire();
        assertThat(disk.walk(folder)).isEmpty();
        assertThat(copies.status()).isEmpty();
    }
}
