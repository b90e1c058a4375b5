package meridian.chaos.load.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.Bytes;
import meridian.chaos.load.Timeline.FaultPeriod;
import meridian.chaos.load.Timeline.Stretch;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel.Input;
import meridian.testkit.KeyValueModel.Output;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CacheCheckerTest {
    private static final Set<String> WRITTEN = Set.of("a=1", "b=2");

    private static String problem(String usual, String last) {
        List<String> reads = new ArrayList<>(Collections.nCopies(500, usual));
        reads.add(last);
        return CacheWorkload.checkReads(reads, WRITTEN).problem();
    }

    @ParameterizedTest
    @CsvSource({"diskfull, 25, true", "diskfull, 19, false", "diskfull, 41, false", "loss, 25, false"})
    void only_a_disk_fault_explains_a_full_disk(String fault, int second, boolean allowed) {
        List<FaultPeriod> faults =
                List.of(new FaultPeriod(fault, new Stretch(Duration.ofSeconds(20), Duration.ofSeconds(30))));

        assertThat(CacheWorkload.checkDiskRefusals(List.of(Duration.ofSeconds(second)), faults)
                        .isGood())
                .isEqualTo(allowed);
    }

    @Test
    void a_lost_write_is_allowed() {
        assertThat(problem("a $a=1", "a nil")).isEmpty();
    }

    @Test
    void a_cache_that_keeps_nothing_fails() {
        assertThat(problem("a nil", "a nil")).contains("only 0 of 501 reads");
    }

    @Test
    void a_value_that_was_never_written_or_belongs_to_another_key_fails() {
        assertThat(problem("a $a=1", "a $a=7")).contains("never written");
        assertThat(problem("a $a=1", "a $b=2")).contains("never written");
    }

    @Test
    void a_lost_durable_write_fails() {
        Bytes key = Bytes.utf8("k");
        History<Input, Output> history = new History<>();
        history.invoke("client", new Input.PutIfAbsent(key, key)).responded(new Output.Changed(true));
        for (int i = 0; i < 50; i++) {
            history.invoke("client", new Input.Get(key)).responded(new Output.Value(Optional.of(key)));
        }
        assertThat(CacheWorkload.checkDurable(history).problem()).isEmpty();
        history.invoke("client", new Input.Get(key)).responded(new Output.Value(Optional.empty()));
        assertThat(CacheWorkload.checkDurable(history).problem()).isNotEmpty();
    }
}
