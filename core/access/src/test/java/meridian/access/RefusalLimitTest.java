package meridian.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalLimitTest {
    private final List<AuditEntry> log = new ArrayList<>();
    private long nanos;
    private boolean diskFull;
    private final RefusalLimit limit = new RefusalLimit(log::add, () -> nanos, () -> diskFull);

    private void record(String user, AuditEntry.Outcome outcome) {
        limit.record(new AuditEntry(user, "10.0.0.1", "Cache/get", "k", outcome, "reason"));
    }

    @Test
    void a_flood_of_refusals_is_counted_and_not_recorded() {
        for (int i = 0; i < RefusalLimit.BURST + 500; i++) {
            record("guest", AuditEntry.Outcome.REFUSED);
        }
        record("root", AuditEntry.Outcome.ALLOWED);
        record("", AuditEntry.Outcome.REFUSED);
        nanos += RefusalLimit.INTERVAL.toNanos();
        record("anna", AuditEntry.Outcome.REFUSED);

        assertThat(log.subList(RefusalLimit.BURST, log.size()))
                .extracting(AuditEntry::user)
                .containsExactly("root", "", "anna");
        assertThat(log.getLast().reason()).isEqualTo("(500 earlier refusals were dropped) reason");
    }

    @Test
    void refusals_do_not_use_the_disk_reserve() {
        diskFull = true;
        record("guest", AuditEntry.Outcome.REFUSED);
        record("root", AuditEntry.Outcome.ALLOWED);

        assertThat(log).extracting(AuditEntry::user).containsExactly("root");
    }
}
