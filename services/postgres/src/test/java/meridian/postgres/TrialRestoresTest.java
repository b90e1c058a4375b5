package meridian.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import meridian.postgres.catalog.Backup;
import meridian.postgres.catalog.TrialRestore;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrialRestoresTest {
    private static final long MINUTE = 60_000;
    private static final List<Backup> BACKUPS = List.of(new Backup("newest", 0, 0, "", 1, 1));

    @ParameterizedTest
    @CsvSource({"1440, 9, false", "1440, 10, true", "0, 10, false"})
    void the_first_trial_is_ten_minutes_after_the_first_backup(long every, long minute, boolean due) {
        assertThat(TrialRestores.isDue(BACKUPS, null, Duration.ofMinutes(every), minute * MINUTE))
                .isEqualTo(due);
    }

    @ParameterizedTest
    @CsvSource({"older, true, 2, true", "newest, true, 2, false", "older, false, 2, false", "newest, false, 61, true"})
    void only_a_failure_makes_a_new_backup_due_before_the_interval(
            String backup, boolean failed, long minute, boolean due) {
        TrialRestore last = new TrialRestore(backup, MINUTE, failed ? 0 : MINUTE);

        assertThat(TrialRestores.isDue(BACKUPS, last, Duration.ofHours(1), minute * MINUTE))
                .isEqualTo(due);
    }
}
