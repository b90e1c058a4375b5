package meridian.files.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.files.chunk.Uid;
import meridian.store.Comparison;
import meridian.store.Operation;
import meridian.store.RequestCheck;
import meridian.store.StoreConfig;
import meridian.store.Transaction;
import org.junit.jupiter.api.Test;

class CommitBatchTest {
    private final CommitBatch batch = new CommitBatch();

    private static Transaction transaction(String read, String... written) {
        return new Transaction(
                List.of(new Comparison(
                        KeyRange.single(Bytes.utf8(read)),
                        Comparison.Target.MOD_REVISION,
                        Comparison.Relation.EQUAL,
                        0,
                        Bytes.EMPTY)),
                Stream.of(written)
                        .<Operation>map(key -> Operation.Put.of(Bytes.utf8(key), Bytes.utf8("v")))
                        .toList(),
                List.of());
    }

    @Test
    void transactions_share_a_key_only_if_none_writes_it() {
        assertThat(batch.add(transaction("bucket", "k1"))).isTrue();
        assertThat(batch.add(transaction("bucket", "k2"))).isTrue();
        assertThat(batch.add(transaction("k1", "k3"))).isFalse();
        assertThat(batch.add(transaction("k3", "k1"))).isFalse();
        assertThat(batch.add(transaction("k3", "bucket"))).isFalse();
        assertThat(batch.merge(Uid.NONE).comparisons()).hasSize(1);
    }

    @Test
    void a_full_batch_is_within_the_default_limits_and_has_one_row_for_a_queue() {
        for (int i = 0; batch.hasRoomFor(transaction("next")); i++) {
            assertThat(batch.add(transaction("o" + i, "o" + i, "m" + i, "a/u/box/")))
                    .isTrue();
        }
        List<Operation> steps = new ArrayList<>();
        batch.merge(Uid.NONE).forEachStep(steps::add);
        assertThat(steps).filteredOn(Queues::isAppend).hasSize(1);
        assertThat(new RequestCheck(StoreConfig.DEFAULT.requests()).refusal(batch.merge(Uid.NONE)))
                .isEmpty();
    }
}
