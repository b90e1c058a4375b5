package meridian.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ProcessMemoryTest {
    private static final List<String> MAPPINGS = """
            55d0e000-55d0f000 r--p 00000000 fe:00 12 /usr/sbin/nginx
            Size:                  8 kB
            Rss:                   4 kB
            Pss:                   4 kB
            f3800000-100000000 rw-p 00000000 00:00 0
            Rss:              100000 kB
            7ffd1000-7ffd2000 rw-p 00000000 00:00 0 [stack]
            Rss:                  12 kB
            """.lines().toList();

    @Test
    void a_heap_reaches_from_its_first_address_to_its_last() {
        ProcessMemory.Heap serial = ProcessMemory.heap(List.of(
                "24413:",
                "DefNew     total 61440K, used 26284K [0x00000000f3800000, 0x00000000f7a00000, 0x00000000f7aa0000)",
                "Tenured    total 136576K, used 1166K [0x00000000f7aa0000, 0x0000000100000000, 0x0000000100000000)"));
        ProcessMemory.Heap g1 = ProcessMemory.heap(
                List.of("garbage-first heap   total reserved 204800K [0x00000000f3800000, 0x0000000100000000)"));

        assertThat(serial).isEqualTo(new ProcessMemory.Heap(0xf3800000L, 0x100000000L));
        assertThat(g1).isEqualTo(serial);
    }

    @Test
    void the_heap_does_not_count_as_resident() {
        assertThat(ProcessMemory.outside(new ProcessMemory.Heap(0xf3800000L, 0x100000000L), MAPPINGS))
                .isEqualTo(16 * 1024);
        assertThat(ProcessMemory.outside(new ProcessMemory.Heap(0, 0), MAPPINGS))
                .isEqualTo(100_016 * 1024);
    }

    @Test
    void objects_that_are_alive_are_counted_by_the_virtual_machine() {
        assertThat(ProcessMemory.alive(List.of(
                        " 825:             1             16  sun.nio.fs.NativeBuffers$1 (java.base@25)",
                        "Total         67902        3128560")))
                .isEqualTo(3_128_560);
    }

    @Test
    void a_virtual_machine_needs_more_memory_with_more_objects() {
        List<Long> own = List.of(ProcessHandle.current().pid());
        long before = ProcessMemory.bytes(own);
        byte[] more = new byte[50 << 20];

        assertThat(ProcessMemory.bytes(own) - before).isGreaterThan(40 << 20);
        assertThat(more).hasSize(50 << 20);
    }
}
