package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadLeaseTest {
    private static final long TERM = 3;
    private static final long CONFIGURATION = 17;

    @TempDir
    Path folder;

    private long now;

    @Test
    void a_lease_counts_from_its_request() {
        ReadLease lease = enabled();
        ReadLease.Request request = lease.request(TERM, CONFIGURATION).orElseThrow();
        now += ReadLease.VALIDITY.toNanos() - 1;
        lease.granted(request);
        assertThat(lease.isHeld(TERM, CONFIGURATION)).isTrue();
        now++;
        assertThat(lease.isHeld(TERM, CONFIGURATION)).isFalse();
    }

    @Test
    void a_lease_ends_with_its_term_or_membership() {
        ReadLease lease = held();
        assertThat(lease.isHeld(TERM + 1, CONFIGURATION)).isFalse();
        assertThat(lease.isHeld(TERM, CONFIGURATION + 1)).isFalse();
    }

    @Test
    void a_suspended_leader_neither_holds_nor_requests_a_lease() {
        ReadLease lease = held();
        assertThat(lease.suspend()).isEqualTo(ReadLease.PROMISE);
        assertThat(lease.isHeld(TERM, CONFIGURATION)).isFalse();
        assertThat(lease.request(TERM, CONFIGURATION)).isEmpty();
        lease.resume();
        assertThat(lease.request(TERM, CONFIGURATION)).isPresent();
    }

    @Test
    void a_voter_in_a_later_term_promises_nothing() {
        assertThat(enabled().promise(TERM, () -> TERM + 1)).isFalse();
    }

    @Test
    void a_promise_survives_switching_off_and_a_restart_until_it_has_expired() {
        ReadLease lease = enabled();
        assertThat(lease.promise(TERM, () -> TERM)).isTrue();
        lease.setEnabled(false);
        assertThat(lease.voteDelay()).isEqualTo(ReadLease.PROMISE);
        assertThat(start().voteDelay()).isEqualTo(ReadLease.PROMISE);
        now += ReadLease.PROMISE.toNanos();
        lease.setEnabled(false);
        assertThat(start().voteDelay()).isZero();
    }

    @Test
    void a_group_without_leases_delays_neither_votes_nor_transfers() {
        ReadLease lease = start();
        assertThat(lease.request(TERM, CONFIGURATION)).isEmpty();
        assertThat(lease.promise(TERM, () -> TERM)).isFalse();
        assertThat(lease.voteDelay()).isZero();
        assertThat(lease.suspend()).isZero();
    }

    private ReadLease start() {
        return new ReadLease(() -> now, Machine.disk(), folder);
    }

    private ReadLease enabled() {
        ReadLease lease = start();
        lease.setEnabled(true);
        return lease;
    }

    private ReadLease held() {
        ReadLease lease = enabled();
        lease.granted(lease.request(TERM, CONFIGURATION).orElseThrow());
        assertThat(lease.isHeld(TERM, CONFIGURATION)).isTrue();
        return lease;
    }
}
