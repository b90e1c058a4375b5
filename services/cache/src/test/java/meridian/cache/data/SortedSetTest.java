package meridian.cache.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import meridian.cache.data.SortedSet.Item;
import meridian.cache.engine.Numbers;
import org.junit.jupiter.api.Test;

class SortedSetTest {
    @Test
    void order_and_ranks_hold_while_chunks_split_and_empty() {
        Random random = new Random(1);
        SortedSet set = new SortedSet();
        Map<Integer, Item> expected = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            int member = random.nextInt(1500);
            // Scores are often equal, and rise so that the first chunks become empty.
            int score = i / 500 + random.nextInt(5);
            if (random.nextInt(4) == 0) {
                set.remove(Numbers.bytes(member));
                expected.remove(member);
            } else {
                set.put(Numbers.bytes(member), score);
                expected.put(member, Item.of(Numbers.bytes(member), score));
            }
        }
        List<Item> sorted = expected.values().stream().sorted().toList();
        for (int rank = 0; rank < sorted.size(); rank++) {
            Item item = sorted.get(rank);
            assertThat(set.rank(item.bytes(), item.score())).isEqualTo(rank);
            assertThat(set.countBefore(each -> each.compareTo(item) >= 0)).isEqualTo(rank);
        }
        assertThat(set.range(100, 900)).isEqualTo(sorted.subList(100, 900));
    }
}
