package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import meridian.base.Bytes;
import meridian.base.Limit;
import meridian.base.Urgency;
import meridian.store.log.ResultCodec;
import org.junit.jupiter.api.Test;

class PendingWritesTest {
    private final PendingWrites pending = new PendingWrites(new Limit("limit", 3));

    @Test
    void numbers_count_from_one() {
        assertThat(add(0).number()).isEqualTo(1);
        assertThat(add(0).number()).isEqualTo(2);
        assertThat(pending.lowest()).isEqualTo(1);
    }

    @Test
    void the_lowest_number_waits_for_the_oldest() {
        PendingWrite<Long> first = add(0);
        PendingWrite<Long> second = add(0);
        pending.settle(second.number());
        assertThat(pending.lowest()).isEqualTo(1);
        pending.settle(first.number());
        assertThat(pending.lowest()).isEqualTo(3);
    }

    @Test
    void the_oldest_write_blocks_writes_too_far_ahead_of_it() {
        PendingWrite<Long> first = add(0);
        pending.settle(add(0).number());
        pending.settle(add(0).number());
        assertThat(pending.add(write(0))).isFalse();
        pending.settle(first.number());
        assertThat(add(0).number()).isEqualTo(4);
    }

    @Test
    void overdue_writes_are_found() {
        PendingWrite<Long> early = add(10);
        PendingWrite<Long> settled = add(10);
        PendingWrite<Long> late = add(20);
        pending.settle(settled.number());
        assertThat(pending.overdue(9)).isEmpty();
        assertThat(pending.overdue(10)).isEqualTo(List.of(early));
        assertThat(pending.all()).isEqualTo(List.of(early, late));
    }

    private PendingWrite<Long> add(long deadline) {
        PendingWrite<Long> write = write(deadline);
        assertThat(pending.add(write)).isTrue();
        return write;
    }

    private static PendingWrite<Long> write(long deadline) {
        return new PendingWrite<>(Bytes.EMPTY, ResultCodec.NUMBER, Urgency.AT_ONCE, deadline);
    }
}
