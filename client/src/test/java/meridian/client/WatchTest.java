package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class WatchTest extends WithServedStore {
    private static List<Change> read(Watch watch, int count) throws InterruptedException {
        List<Change> changes = new ArrayList<>();
        while (changes.size() < count) {
            switch (watch.next()) {
                case WatchSignal.Changes(var more, var revision) -> {
                    assertThat(more.getLast().revision()).isEqualTo(revision);
                    changes.addAll(more);
                }
                case WatchSignal.Compacted compacted -> throw new AssertionError(compacted);
            }
        }
        return changes;
    }

    private static List<String> values(List<Change> changes) {
        return changes.stream()
                .map(change -> switch (change) {
                    case Change.Put(KeyValue entry) -> entry.value().utf8();
                    case Change.Delete(Bytes key, var _) -> "no " + key;
                })
                .toList();
    }

    @Test
    void it_delivers_only_changes_after_its_creation() throws Exception {
        client.kv().put("a/0", "before");
        try (Watch watch = client.watch(KeyRange.prefix("a/"))) {
            client.kv().put("a/1", "one");
            client.kv().put("b", "elsewhere");
            client.kv().delete("a/1");
            assertThat(values(read(watch, 2))).containsExactly("one", "no a/1");
            assertThat(watch.next(Duration.ofMillis(10))).isEmpty();
        }
    }

    @Test
    void the_changes_of_one_transaction_arrive_together() throws Exception {
        try (Watch watch = client.watch(KeyRange.prefix("a/"))) {
            client.kv()
                    .txn()
                    .then(Operation.put("a/1", "x"), Operation.put("a/2", "y"))
                    .commit();
            assertThat(watch.next())
                    .isInstanceOfSatisfying(
                            WatchSignal.Changes.class,
                            it -> assertThat(it.changes()).hasSize(2));
        }
    }

    @Test
    void it_resumes_after_the_last_change_when_its_node_stops() throws Exception {
        try (Watch watch = client.watch("k")) {
            List<String> written = new ArrayList<>();
            List<String> reported = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                // Each node in turn is down for a while; the watch is on any of them.
                if (i % 10 == 0) {
                    served.stop(i / 10 % 3);
                } else if (i % 10 == 5) {
                    served.start(i / 10 % 3);
                }
                write("v" + i, written);
                if (i % 7 == 6) {
                    reported.addAll(values(read(watch, written.size() - reported.size())));
                }
            }
            reported.addAll(values(read(watch, written.size() - reported.size())));
            assertThat(reported).isEqualTo(written);
        }
    }

    private void write(String value, List<String> written) {
        try {
            client.kv().put("k", value);
        } catch (OutcomeUnknownException _) {
            boolean happened = client.kv()
                    .get("k")
                    .filter(it -> it.value().utf8().equals(value))
                    .isPresent();
            if (!happened) {
                client.kv().put("k", value);
            }
        }
        written.add(value);
    }

    @Test
    void it_reports_a_compaction_of_undelivered_changes() throws Exception {
        long first = client.kv().put("k", "1");
        long last = client.kv().put("k", "2");
        served.store().compact(last).get(30, TimeUnit.SECONDS);
        try (Watch watch = client.watchFrom(KeyRange.key("k"), first)) {
            assertThat(watch.next()).isEqualTo(new WatchSignal.Compacted(last));
            assertThatThrownBy(watch::next).isInstanceOf(IllegalStateException.class);
        }
    }

    /** More than the client and the connection buffer, so that the rest comes from the store's history. */
    @Test
    void a_slow_reader_misses_nothing() throws Exception {
        int count = 2000;
        String padding = "x".repeat(2_000);
        try (Meridian narrow = served.builder().watchBatchesMax(1).connect();
                Watch watch = narrow.watch("k")) {
            for (int i = 0; i < count; i++) {
                client.kv().put("k", i + padding);
            }
            List<String> reported = values(read(watch, count));
            for (int i = 0; i < count; i++) {
                assertThat(reported.get(i)).isEqualTo(i + padding);
            }
        }
    }

    @Test
    void a_listener_is_called_until_the_watch_is_closed() {
        Queue<WatchSignal> reported = new ConcurrentLinkedQueue<>();
        Watch watch = client.watch(KeyRange.key("k"), reported::add);
        client.kv().put("k", "v");
        Await.until("the listener was told", () -> reported.size() == 1);
        watch.close();
        assertThatThrownBy(watch::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void a_waiting_reader_is_notified_of_the_close() throws Exception {
        Watch watch = client.watch("k");
        Thread closer = Thread.ofVirtual().start(() -> {
            client.kv().put("k", "v");
            watch.close();
        });
        assertThatThrownBy(() -> {
                    while (true) {
                        watch.next();
                    }
                })
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
        closer.join();
    }
}
