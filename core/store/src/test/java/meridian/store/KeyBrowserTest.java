package meridian.store;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.raft.Replicator;
import meridian.store.state.StoreMachine;
import meridian.testkit.SimulatedGroup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyBrowserTest {
    private static final Optional<Byte> SLASH = Optional.of((byte) '/');

    @TempDir
    Path folder;

    private StoreMachine machine;
    private Replicator replicator;
    private ReplicatedStore store;

    @BeforeEach
    void open() {
        machine = StoreMachine.open(folder.resolve("store"), MachineFixture.SMALL, Machine.disk());
        replicator = SimulatedGroup.immediate(machine, Machine.clock());
        store = ReplicatedStore.open(
                machine, replicator, StoreConfig.DEFAULT, Machine.clock(), Machine.ticker(), Machine.randomness());
    }

    @AfterEach
    void close() {
        store.close();
        replicator.close();
        machine.close();
    }

    private long write(Operation operation) {
        return ((Reply.Done<?>) store.transact(Transaction.of(operation)).join())
                .header()
                .revision();
    }

    private long put(String key, String value) {
        return write(Operation.Put.of(bytes(key), bytes(value)));
    }

    private KeyBrowser.Listing list(String prefix, Optional<Bytes> after, int limit) {
        return value(store.browser()
                .list(new KeyBrowser.ListQuery(bytes(prefix), after, SLASH, limit))
                .join());
    }

    private static List<String> names(KeyBrowser.Listing listing) {
        List<String> names = new ArrayList<>();
        listing.folders().forEach(each -> names.add(each.toUtf8()));
        listing.keys().forEach(each -> names.add(each.keyValue().key().toUtf8()));
        return names;
    }

    @Test
    void a_folder_is_listed_once_regardless_of_its_size() {
        for (String key : List.of("a", "b/1", "b/2", "b/c/3", "b0", "c/1", "d")) {
            put(key, "x");
        }

        assertThat(names(list("", Optional.empty(), 10))).containsExactly("b/", "c/", "a", "b0", "d");
        assertThat(names(list("b/", Optional.empty(), 10))).containsExactly("b/c/", "b/1", "b/2");
        assertThat(list("b/", Optional.empty(), 10).count()).hasValue(3);
        assertThat(list("none", Optional.empty(), 10).keys()).isEmpty();
    }

    @Test
    void pages_follow_each_other_without_gaps() {
        for (String key : List.of("a", "b/1", "b/2", "c", "d/1", "e")) {
            put(key, "x");
        }
        List<String> seen = new ArrayList<>();
        Optional<Bytes> next = Optional.of(Bytes.EMPTY);
        while (next.isPresent()) {
            KeyBrowser.Listing page = list("", next, 1);
            seen.addAll(names(page));
            next = page.next();
        }
        assertThat(seen).containsExactly("a", "b/", "c", "d/", "e");
    }

    @Test
    void long_values_are_left_out_of_lists() {
        put("long", "x".repeat(KeyBrowser.PREVIEW_BYTES_MAX + 1));

        KeyBrowser.Entry entry = list("", Optional.empty(), 10).keys().getFirst();

        assertThat(entry.size()).isEqualTo(KeyBrowser.PREVIEW_BYTES_MAX + 1);
        assertThat(entry.keyValue().value()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void key_history_spans_deletions_as_far_as_it_is_retained() {
        put("k", "1");
        long second = put("k", "2");
        long deleted = write(new Operation.Delete(KeyRange.single(bytes("k")), false));
        put("k", "3");

        KeyBrowser.History history =
                value(store.browser().history(bytes("k"), 10).join());
        assertThat(history.isWhole()).isTrue();
        assertThat(history.versions())
                .extracting(past -> past.entry().keyValue().value().toUtf8())
                .containsExactly("3", "2", "1");
        assertThat(history.versions()).extracting(KeyBrowser.Past::ended).containsExactly(0L, deleted, second);

        store.compact(deleted).join();
        KeyBrowser.History left = value(store.browser().history(bytes("k"), 10).join());
        assertThat(left.versions())
                .extracting(past -> past.entry().keyValue().value().toUtf8())
                .containsExactly("3");
        assertThat(value(store.browser().history(bytes("k"), 1).join()).versions())
                .hasSize(1);
    }
}
