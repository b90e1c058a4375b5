package meridian.cache.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import meridian.base.Bytes;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class ReplicationBacklogTest {
    @Test
    void it_returns_all_later_batches_unchanged_or_none() {
        SeededRandomness random = new SeededRandomness(1);
        ReplicationBacklog backlog = new ReplicationBacklog(4000);
        List<Batch> all = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            all.add(new Batch(
                    new Position(1, i + 1L),
                    false,
                    Bytes.EMPTY,
                    Bytes.wrap(random.nextBytes(i == 100 ? 5000 : random.nextInt(800)))));
            backlog.add(new Position(1, i), all.getLast());
            for (int from = Math.max(0, i - 20); from <= i; from++) {
                assertThat(backlog.after(new Position(1, from))).isIn(List.of(), all.subList(from, i + 1));
            }
        }
        assertThat(backlog.after(new Position(1, 197))).hasSize(3);
    }
}
