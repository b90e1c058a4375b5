package meridian.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Limit;
import meridian.store.EventFilter;
import meridian.store.RememberedHistory;
import meridian.store.Reply;
import meridian.store.SimulatedThreads;
import meridian.store.StoreConfig;
import meridian.store.StoreError;
import meridian.store.WatchEvent;
import meridian.store.WatchQuery;
import meridian.store.Watcher;
import meridian.store.state.AppliedListener;
import meridian.store.state.History;
import meridian.testkit.Simulation;
import org.junit.jupiter.api.Test;

class WatchHubTest {
    private static final int PLENTY = 1 << 20;
    private static final StoreConfig.Watches SMALL = new StoreConfig.Watches(100, 4, 10_000, 1_000_000, 8, 100_000);

    private final Simulation simulation = new Simulation(1);
    private final RememberedHistory history = new RememberedHistory();
    private final List<Watcher> called = new ArrayList<>();
    private WatchHub hub = new WatchHub(history, new SimulatedThreads(simulation), SMALL);

    @Test
    void a_new_watcher_receives_later_events() {
        write("a");
        Watcher watcher = watch("a");
        assertThat(watcher.createdRevision()).isEqualTo(2);
        assertThat(watcher.poll(PLENTY)).isEqualTo(new Watcher.Batch(List.of(), 2));
        write("a", "b");
        settle();
        assertThat(keys(watcher.poll(PLENTY))).containsExactly("a@3");
        assertThat(history.reads()).isZero();
    }

    @Test
    void a_waiting_watcher_is_notified_once_and_again_only_after_an_empty_batch() {
        Watcher watcher = watch("a");
        settle();
        write("a");
        write("a");
        settle();
        assertThat(called).containsExactly(watcher);
        watcher.poll(PLENTY);
        write("a");
        settle();
        assertThat(called).hasSize(1);
        watcher.poll(PLENTY);
        watcher.poll(PLENTY);
        write("a");
        settle();
        assertThat(called).hasSize(2);
    }

    @Test
    void a_watcher_is_not_notified_of_other_keys() {
        watch("a");
        settle();
        write("b");
        settle();
        assertThat(called).isEmpty();
    }

    @Test
    void the_progress_revision_of_an_idle_watcher_advances_with_the_hub() {
        Watcher watcher = watch("a");
        settle();
        write("b");
        assertThat(watcher.poll(PLENTY).revision()).isEqualTo(1);
        settle();
        assertThat(watcher.poll(PLENTY).revision()).isEqualTo(2);
    }

    @Test
    void a_sync_lasts_until_the_watcher_has_passed_all_earlier_writes() {
        Watcher watcher = watch("a");
        settle();
        write("b");

        watcher.sync();
        watcher.poll(PLENTY);
        assertThat(watcher.isSyncing()).isTrue();
        settle();

        assertThat(called).containsExactly(watcher);
        assertThat(watcher.poll(PLENTY).revision()).isEqualTo(2);
        assertThat(watcher.isSyncing()).isFalse();
    }

    @Test
    void a_start_in_the_past_is_served_from_the_history_first() {
        write("a");
        write("b");
        write("a");
        Watcher watcher = hub.watch(query("a", 2), called::add);
        assertThat(watcher.isReadyInMemory()).isFalse();
        assertThat(keys(watcher.poll(PLENTY))).containsExactly("a@2", "a@4");
        assertThat(watcher.isReadyInMemory()).isTrue();
        write("a");
        settle();
        assertThat(keys(watcher.poll(PLENTY))).containsExactly("a@5");
    }

    @Test
    void a_watcher_with_history_to_read_is_called_though_it_never_polled() {
        write("a");
        Watcher watcher = hub.watch(query("a", 2), called::add);
        settle();
        assertThat(called).containsExactly(watcher);
    }

    @Test
    void a_start_in_the_future_skips_earlier_events() {
        Watcher watcher = hub.watch(query("a", 4), called::add);
        settle();
        write("a");
        write("a");
        settle();
        assertThat(called).isEmpty();
        assertThat(watcher.poll(PLENTY)).isEqualTo(new Watcher.Batch(List.of(), 3));
        write("a");
        settle();
        assertThat(keys(watcher.poll(PLENTY))).containsExactly("a@4");
    }

    @Test
    void a_start_before_the_compaction_cancels_the_watcher() {
        write("a");
        write("a");
        history.compact(3);
        Watcher watcher = hub.watch(query("a", 2), called::add);
        assertThat(watcher.poll(PLENTY).events()).isEmpty();
        assertThat(watcher.ending()).contains(new StoreError.Compacted(3));
        assertThat(watcher.isReadyInMemory()).isTrue();
        settle();
        assertThat(called).contains(watcher);
    }

    @Test
    void a_slow_watcher_reads_the_history_and_then_continues_live() {
        Watcher watcher = watch("a");
        settle();
        for (int i = 0; i < 10; i++) {
            write("a");
            settle();
        }
        assertThat(watcher.isReadyInMemory()).isFalse();
        assertThat(hub.load().watchers()).isEqualTo(1);
        assertThat(hub.load().fellBehind()).isPositive();
        assertThat(all(watcher)).containsExactly(expected("a", 2, 11));
        assertThat(watcher.isReadyInMemory()).isTrue();
        int reads = history.reads();
        write("a");
        settle();
        assertThat(keys(watcher.poll(PLENTY))).containsExactly("a@12");
        assertThat(history.reads()).isEqualTo(reads);
    }

    @Test
    void a_slow_watcher_is_canceled_when_the_compaction_passes_it() {
        Watcher watcher = watch("a");
        settle();
        for (int i = 0; i < 10; i++) {
            write("a");
            settle();
        }
        history.compact(8);
        assertThat(watcher.poll(PLENTY).events()).isEmpty();
        assertThat(watcher.ending()).contains(new StoreError.Compacted(8));
    }

    @Test
    void an_idle_watcher_survives_compactions_and_overflows_since() {
        Watcher watcher = watch("a");
        settle();
        for (int i = 0; i < 10; i++) {
            write("b");
            settle();
        }
        history.compact(11);
        for (int i = 0; i < 10; i++) {
            write("a");
            settle();
        }
        assertThat(all(watcher)).containsExactly(expected("a", 12, 21));
        assertThat(watcher.ending()).isEmpty();
    }

    @Test
    void a_hub_that_falls_behind_reads_the_history_once_for_all() {
        Watcher first = watch("a");
        Watcher second = watch("a");
        settle();
        for (int i = 0; i < 4; i++) {
            write("a", "b", "c");
        }
        settle();
        assertThat(history.reads()).isEqualTo(1);
        assertThat(keys(first.poll(PLENTY))).containsExactly(expected("a", 2, 5));
        assertThat(keys(second.poll(PLENTY))).containsExactly(expected("a", 2, 5));
        assertThat(history.reads()).isEqualTo(1);
    }

    @Test
    void no_event_is_missing_after_a_snapshot_install() {
        Watcher watcher = watch("a");
        settle();
        history.write("a");
        history.write("a");
        hub.replaced();
        settle();
        assertThat(all(watcher)).containsExactly("a@2", "a@3");
    }

    @Test
    void a_snapshot_with_too_little_history_cancels_a_watcher() {
        Watcher watcher = watch("a");
        settle();
        history.write("a");
        history.write("a");
        history.compact(3);
        hub.replaced();
        settle();
        assertThat(called).containsExactly(watcher);
        assertThat(watcher.poll(PLENTY).events()).isEmpty();
        assertThat(watcher.ending()).contains(new StoreError.Compacted(3));
    }

    @Test
    void a_batch_has_whole_revisions_however_small_it_should_be() {
        Watcher watcher = hub.watch(query(KeyRange.ALL, 0, true), called::add);
        settle();
        write("a", "b");
        write("c");
        settle();
        Watcher.Batch first = watcher.poll(1);
        assertThat(keys(first)).containsExactly("a@2", "b@2");
        assertThat(first.revision()).isEqualTo(2);
        assertThat(keys(watcher.poll(1))).containsExactly("c@3");
    }

    @Test
    void previous_values_are_read_only_while_a_watcher_requests_them() {
        assertThat(hub.wantsPrevious()).isFalse();
        Watcher without = hub.watch(query(KeyRange.ALL, 0, false), called::add);
        assertThat(hub.wantsPrevious()).isFalse();
        Watcher with = hub.watch(query(KeyRange.ALL, 0, true), called::add);
        assertThat(hub.wantsPrevious()).isTrue();
        with.close();
        without.close();
        assertThat(hub.wantsPrevious()).isFalse();
    }

    @Test
    void a_late_watcher_gets_previous_values_from_the_history() {
        Watcher watcher = hub.watch(query(KeyRange.ALL, 0, true), called::add);
        List<WatchEvent> events = new EventFilter(true, true, false).apply(history.write("a"));
        hub.applied(
                new AppliedListener.Changes(history.revision(), 1, Optional.of(events), false, List.of(), List.of()));
        settle();
        assertThat(watcher.poll(PLENTY).events())
                .singleElement()
                .satisfies(event -> assertThat(event.previous()).isPresent());
    }

    @Test
    void revisions_of_one_entry_can_come_in_several_batches() {
        Watcher watcher = hub.watch(query(KeyRange.ALL, 0, true), called::add);
        settle();
        List<WatchEvent> entry = new ArrayList<>(history.write("a"));
        entry.addAll(history.write("b"));
        entry.addAll(history.write("c"));
        hub.applied(new AppliedListener.Changes(history.revision(), 1, Optional.of(entry), true, List.of(), List.of()));
        settle();
        assertThat(keys(watcher.poll(1))).containsExactly("a@2");
        assertThat(keys(watcher.poll(PLENTY))).containsExactly("b@3", "c@4");
    }

    @Test
    void filters_leave_out_puts_deletions_and_previous_values() {
        Watcher puts = hub.watch(new WatchQuery(KeyRange.ALL, 0, true, false, false), called::add);
        Watcher deletions = hub.watch(new WatchQuery(KeyRange.ALL, 0, false, true, true), called::add);
        settle();
        write("a", "-b");
        settle();
        assertThat(puts.poll(PLENTY).events()).singleElement().satisfies(event -> {
            assertThat(event.kind()).isEqualTo(WatchEvent.Kind.PUT);
            assertThat(event.previous()).isEmpty();
        });
        assertThat(deletions.poll(PLENTY).events()).singleElement().satisfies(event -> {
            assertThat(event.kind()).isEqualTo(WatchEvent.Kind.DELETE);
            assertThat(event.previous()).isPresent();
        });
    }

    @Test
    void watchers_of_the_same_range_share_their_events() {
        Watcher first = watch("a");
        Watcher second = watch("a");
        settle();
        write("a");
        settle();
        assertThat(first.poll(PLENTY).events()).isSameAs(second.poll(PLENTY).events());
    }

    @Test
    void a_closed_watcher_receives_no_more_events() {
        Watcher watcher = watch("a");
        settle();
        watcher.close();
        watcher.close();
        write("a");
        settle();
        assertThat(called).isEmpty();
        assertThat(watcher.poll(PLENTY).events()).isEmpty();
        assertThat(watcher.ending()).isEmpty();
    }

    @Test
    void a_watcher_over_the_limit_is_refused_until_another_closes() {
        hub = new WatchHub(
                history,
                new SimulatedThreads(simulation),
                new StoreConfig.Watches(1, 4, 10_000, 1_000_000, 8, 100_000));
        Watcher first = watch("a");
        Watcher second = watch("a");
        assertThat(second.ending())
                .contains(new StoreError.TooManyRequests(new Limit("store.watches.watchers-max", 1)));
        settle();
        assertThat(called).containsExactly(second);
        second.close();
        first.close();
        assertThat(watch("a").ending()).isEmpty();
    }

    @Test
    void the_watchers_of_all_groups_share_a_memory_limit_that_includes_their_keys() {
        WatcherMemory memory = new WatcherMemory(2_002_000);
        String large = "k".repeat(1_000_000);
        WatchHub first = new WatchHub(history, new SimulatedThreads(simulation), SMALL, memory);
        hub = first;
        watch(large).close();
        assertThat(watch(large).ending()).isEmpty();

        hub = new WatchHub(history, new SimulatedThreads(simulation), SMALL, memory);
        assertThat(watch(large).ending()).containsInstanceOf(StoreError.TooManyRequests.class);
        try (Watcher withinReserve = watch("a")) {
            assertThat(withinReserve.ending()).isEmpty();
        }
        first.close();
        assertThat(watch(large).ending()).isEmpty();
    }

    @Test
    void writes_without_watchers_do_not_reach_the_next_watcher() {
        Watcher first = watch("a");
        settle();
        first.close();
        settle();
        write("a");
        Watcher second = watch("a");
        settle();
        write("a");
        settle();
        assertThat(keys(second.poll(PLENTY))).containsExactly("a@3");
        assertThat(history.reads()).isZero();
    }

    @Test
    void an_unused_hub_starts_at_the_revision_of_the_first_watcher() {
        for (int i = 0; i < 10; i++) {
            write("a");
        }
        history.compact(11);
        Watcher watcher = watch("a");
        settle();
        for (int i = 0; i < 4; i++) {
            write("a", "b", "c");
        }
        settle();
        assertThat(watcher.isReadyInMemory()).isTrue();
        assertThat(all(watcher)).containsExactly(expected("a", 12, 15));
    }

    @Test
    void events_dispatched_during_watcher_creation_are_not_lost() {
        RacingHistory racing = new RacingHistory();
        hub = new WatchHub(racing, new SimulatedThreads(simulation), SMALL);
        watch("a");
        settle();
        racing.afterLook = () -> {
            write("a");
            settle();
        };
        Watcher watcher = watch("a");
        assertThat(watcher.createdRevision()).isEqualTo(1);
        racing.afterLook = () -> {};
        settle();
        assertThat(all(watcher)).containsExactly("a@2");
    }

    @Test
    void a_failing_listener_does_not_affect_other_watchers() {
        hub.watch(query("a", 0), _ -> {
            throw new IllegalStateException("this listener fails");
        });
        Watcher other = watch("a");
        settle();
        write("a");
        settle();
        assertThat(called).containsExactly(other);
    }

    @Test
    void a_temporarily_unreadable_history_loses_no_events() {
        RacingHistory failing = new RacingHistory();
        hub = new WatchHub(failing, new SimulatedThreads(simulation), SMALL);
        Watcher watcher = watch("a");
        settle();
        failing.failures = 2;
        for (int i = 0; i < 4; i++) {
            write("a", "b", "c");
        }
        settle();
        write("a");
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(failing.failures).isZero();
        assertThat(all(watcher)).containsExactly(expected("a", 2, 6));
    }

    @Test
    void a_closed_hub_reads_no_history_any_more() {
        write("a");
        Watcher watcher = hub.watch(query("a", 2), called::add);
        hub.close();
        assertThat(watcher.poll(PLENTY).events()).isEmpty();
        assertThat(history.reads()).isZero();
    }

    /** Runs an action between reading the newest revision and using it. */
    private final class RacingHistory implements History {
        private Runnable afterLook = () -> {};
        private int failures;

        @Override
        public long revision() {
            long revision = history.revision();
            afterLook.run();
            return revision;
        }

        @Override
        public Reply<Watcher.Batch> changes(long fromRevision, KeyRange range, boolean withPrevious, int maxBytes) {
            if (failures > 0) {
                failures--;
                throw new IllegalStateException("the disk fails");
            }
            return history.changes(fromRevision, range, withPrevious, maxBytes);
        }
    }

    @Test
    void ten_thousand_key_watchers_and_as_many_prefix_watchers_each_get_their_events() {
        hub = new WatchHub(history, new SimulatedThreads(simulation), StoreConfig.DEFAULT.watches());
        List<Watcher> same =
                IntStream.range(0, 10_000).mapToObj(_ -> watch("p/77/x")).toList();
        List<Watcher> different = IntStream.range(0, 10_000)
                .mapToObj(i -> hub.watch(query(KeyRange.prefix(Bytes.utf8("p/" + i + "/")), 0, true), called::add))
                .toList();
        settle();
        write("p/77/x");
        settle();
        assertThat(called).hasSize(10_001);
        assertThat(same)
                .allSatisfy(watcher -> assertThat(keys(watcher.poll(PLENTY))).containsExactly("p/77/x@2"));
        assertThat(keys(different.get(77).poll(PLENTY))).containsExactly("p/77/x@2");
        assertThat(different.get(7).poll(PLENTY).events()).isEmpty();
        assertThat(history.reads()).isZero();
    }

    private Watcher watch(String key) {
        return hub.watch(query(key, 0), called::add);
    }

    private static WatchQuery query(String key, long start) {
        return query(KeyRange.single(Bytes.utf8(key)), start, true);
    }

    private static WatchQuery query(KeyRange range, long start, boolean withPrevious) {
        return new WatchQuery(range, start, true, true, withPrevious);
    }

    private void write(String... keys) {
        List<WatchEvent> events = history.write(keys);
        hub.applied(
                new AppliedListener.Changes(history.revision(), 1, Optional.of(events), true, List.of(), List.of()));
    }

    private void settle() {
        simulation.runFor(Duration.ofSeconds(1));
    }

    private static List<String> all(Watcher watcher) {
        List<String> found = new ArrayList<>();
        for (Watcher.Batch batch = watcher.poll(PLENTY); !batch.events().isEmpty(); batch = watcher.poll(PLENTY)) {
            found.addAll(keys(batch));
        }
        return found;
    }

    private static List<String> keys(Watcher.Batch batch) {
        return batch.events().stream()
                .map(event -> event.keyValue().key().toUtf8() + "@" + event.revision())
                .toList();
    }

    private static String[] expected(String key, int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(i -> key + "@" + i).toArray(String[]::new);
    }

    @Test
    void after_a_very_large_revision_an_idle_watcher_reads_nothing_before_it() {
        History tooLargeToShare = new History() {
            @Override
            public long revision() {
                return history.revision();
            }

            @Override
            public Reply<Watcher.Batch> changes(long from, KeyRange range, boolean withPrevious, int maxBytes) {
                return range.equals(KeyRange.ALL)
                        ? new Reply.Refused<>(new StoreError.TooManyEvents(from, Bytes.EMPTY))
                        : history.changes(from, range, withPrevious, maxBytes);
            }
        };
        hub = new WatchHub(tooLargeToShare, new SimulatedThreads(simulation), SMALL);
        Watcher watcher = watch("a");
        settle();
        write("b");
        write("b");
        settle();
        history.compact(3);

        history.write("a");
        hub.replaced();
        settle();

        assertThat(all(watcher)).containsExactly("a@4");
    }
}
