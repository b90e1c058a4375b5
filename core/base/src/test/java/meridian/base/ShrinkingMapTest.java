package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class ShrinkingMapTest {
    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    void removing_entries_returns_their_memory_and_keeps_the_others_in_order() {
        List<Set<Integer>> sets =
                Stream.generate(ShrinkingMap::<Integer>newSet).limit(60).toList();
        long before = liveBytes();
        for (Set<Integer> set : sets) {
            set.addAll(List.of(-2, -3, -1));
            IntStream.range(0, 100_000).forEach(set::add);
            IntStream.range(0, 100_000).forEach(set::remove);
        }

        // Each table had a mebibyte.
        assertThat(liveBytes() - before).isLessThan(45L << 20);
        assertThat(sets).allSatisfy(set -> assertThat(set).containsExactly(-2, -3, -1));
    }
}
