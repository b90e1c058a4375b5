package meridian.store;

import static meridian.store.MachineFixture.bytes;
import static meridian.store.MachineFixture.error;
import static meridian.store.MachineFixture.given;
import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.raft.Command;
import meridian.store.apply.RangeReader;
import meridian.store.apply.ResponseLimit;
import meridian.store.log.ResultCodec;
import meridian.store.log.StoreCodec;
import meridian.store.log.StoreCommand;
import meridian.store.state.View;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No response exceeds a node's memory, whatever it consists of. */
class ResponseSizeTest {
    @TempDir
    Path folder;

    private MachineFixture store;

    @BeforeEach
    void open() {
        store = new MachineFixture(folder.resolve("store"));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void oversized_responses_are_refused_before_anything_changes() {
        long before = store.put("large", "x".repeat(1 << 20));
        int tooMany = (int) (ResponseLimit.ENTRY_BYTES_MAX >> 20);
        Operation read = new Operation.Read(RangeQuery.of(KeyRange.single(bytes("large"))));
        Operation delete = new Operation.Delete(KeyRange.single(bytes("large")), true);
        Operation readsWhatWasPut = new Operation.Read(RangeQuery.of(KeyRange.single(bytes("new"))));

        assertThat(error(store.transact(putting(bytes("1"), tooMany, read)))).isInstanceOf(StoreError.TooLarge.class);
        assertThat(error(store.transact(putting(bytes("1"), tooMany, delete)))).isInstanceOf(StoreError.TooLarge.class);
        assertThat(error(store.transact(putting(bytes("x".repeat(1 << 20)), tooMany + 1, readsWhatWasPut))))
                .isInstanceOf(StoreError.TooLarge.class);

        try (View view = store.machine().view()) {
            assertThat(view.revision()).isEqualTo(before);
        }
    }

    @Test
    void a_response_may_use_the_whole_budget() {
        String large = "x".repeat(1 << 20);
        for (int i = 0; i <= RangeReader.RESPONSE_BYTES_MAX >> 20; i++) {
            store.put("large/" + i, large);
        }
        RangeQuery query = RangeQuery.of(KeyRange.prefix(bytes("large/")));

        assertThat(error(store.read(query))).isInstanceOf(StoreError.TooLarge.class);
        assertThat(value(store.read(keysOnly(query))).keyValues())
                .hasSize((int) (RangeReader.RESPONSE_BYTES_MAX >> 20) + 1);
    }

    @Test
    void a_page_that_is_too_large_is_shortened() {
        String large = "x".repeat(1 << 20);
        int keys = (int) (RangeReader.RESPONSE_BYTES_MAX >> 20) + 5;
        IntStream.range(0, keys).forEach(i -> store.put("large/%03d".formatted(i), large));
        RangeQuery query = RangeQuery.of(KeyRange.prefix(bytes("large/")));

        Result.Read page = value(store.read(query.withLimit(10_000)));

        assertThat(page.more()).isTrue();
        assertThat(page.count()).isEqualTo(keys);
        assertThat(page.keyValues())
                .extracting(each -> each.key().toUtf8())
                .isEqualTo(
                        IntStream.range(0, 15).mapToObj("large/%03d"::formatted).toList());
        assertThat(value(store.read(query.withLimit(20))).keyValues())
                .as("a page that fits")
                .hasSize(20);
    }

    private static RangeQuery keysOnly(RangeQuery query) {
        return new RangeQuery(
                query.range(), 0, 0, query.sortTarget(), query.sortOrder(), true, false, RangeQuery.Bounds.NONE, false);
    }

    @Test
    void very_many_small_keys_are_a_large_response() {
        List<Operation> puts = IntStream.range(0, 500_000)
                .<Operation>mapToObj(i -> Operation.Put.of(bytes("small/" + i), Bytes.EMPTY))
                .toList();
        store.transact(new Transaction(List.of(), puts, List.of()));

        assertThat(error(store.read(RangeQuery.of(KeyRange.ALL)))).isInstanceOf(StoreError.TooLarge.class);
        assertThat(value(store.read(RangeQuery.of(KeyRange.prefix(bytes("small/1")))))
                        .keyValues())
                .hasSize(111_111);
    }

    @Test
    void responses_are_refused_once_their_total_exceeds_the_budget() {
        store.put("large", "x".repeat(1 << 20));
        Operation read = new Operation.Read(RangeQuery.of(KeyRange.single(bytes("large"))));
        int half = (int) (ResponseLimit.ENTRY_BYTES_MAX >> 21);
        Command large = command(putting(bytes("1"), half + 1, read));
        Command small = command(Transaction.of(Operation.Put.of(bytes("k"), bytes("1"))));

        List<Bytes> responses = store.apply(List.of(large, large, small));

        assertThat(given(ResultCodec.TRANSACTION, responses.get(0))).isInstanceOf(Reply.Done.class);
        assertThat(error(given(ResultCodec.TRANSACTION, responses.get(1))))
                .isInstanceOf(StoreError.TooManyRequests.class);
        assertThat(given(ResultCodec.TRANSACTION, responses.get(2))).isInstanceOf(Reply.Done.class);
    }

    private static Command command(Transaction transaction) {
        return Command.sessionless(StoreCodec.encode(new StoreCommand.Transact(transaction)));
    }

    private static Transaction putting(Bytes value, int times, Operation operation) {
        List<Operation> steps = new ArrayList<>(Collections.nCopies(times, operation));
        steps.addFirst(Operation.Put.of(bytes("new"), value));
        return new Transaction(List.of(), steps, List.of());
    }
}
