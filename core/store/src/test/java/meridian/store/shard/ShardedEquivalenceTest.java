package meridian.store.shard;

import static meridian.store.MachineFixture.revision;
import static meridian.store.MachineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.function.UnaryOperator;
import meridian.store.MachineFixture;
import meridian.store.Operation;
import meridian.store.RandomCommands;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreConfig;
import meridian.store.Transaction;
import meridian.store.Twin;
import meridian.store.log.ShardCommand;
import meridian.store.log.StoreCommand;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sharded space responds as one state machine does that executes the same requests at the same revisions. */
@Timeout(120)
class ShardedEquivalenceTest {
    private static final int REQUESTS = 700;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void transactions_ranges_and_listings(long seed) {
        try (ShardsFixture shards = new ShardsFixture(folder, StoreConfig.DEFAULT);
                MachineFixture whole = new MachineFixture(folder.resolve("whole"))) {
            Store store = shards.space("s", "a\0\1", "ab", "ba");
            RandomCommands random = new RandomCommands(new SeededRandomness(seed), new Twin());
            long newest = 1;
            for (int i = 0; i < REQUESTS; i++) {
                Transaction transaction = supported(random.transaction(0), newest);
                Reply<Store.TransactionResult> reply =
                        store.transact(transaction).join();
                if (reply instanceof Reply.Done<?>) {
                    newest = Math.max(newest, revision(reply));
                    random.noteRevision(newest);
                }
                whole.clock(newest);
                assertThat(content(reply)).as("%s", transaction).isEqualTo(content(whole.transact(transaction)));
                whole.number(new StoreCommand.Shard(new ShardCommand.Tick(newest)));

                RangeQuery any = random.query();
                RangeQuery query = (i % 2 == 0 ? any : any.asSerializable()).at(Math.min(newest, any.revision()));
                assertThat(content(store.read(query).join())).as("%s", query).isEqualTo(content(whole.read(query)));
                assertThat(value(store.scan(query.range(), 3).join()))
                        .isEqualTo(value(whole.read(RangeQuery.of(query.range()).withLimit(3)))
                                .keyValues());
            }
            assertThat(shards.router.commits()).isGreaterThan(REQUESTS / 4);
        }
    }

    private static Object content(Reply<?> reply) {
        return reply instanceof Reply.Done<?> done ? done.value() : reply;
    }

    /** Without leases and future revisions. */
    private static Transaction supported(Transaction transaction, long newest) {
        UnaryOperator<Operation> change = step -> switch (step) {
            case Operation.Put put ->
                new Operation.Put(put.key(), put.value(), 0, put.withPrevious(), put.keepValue(), put.keepLease());
            case Operation.Read(RangeQuery query) -> new Operation.Read(query.at(Math.min(newest, query.revision())));
            case Operation.Nested(Transaction nested) -> new Operation.Nested(supported(nested, newest));
            case Operation.Delete _ -> step;
        };
        return new Transaction(
                transaction.comparisons(),
                transaction.then().stream().map(change).toList(),
                transaction.otherwise().stream().map(change).toList());
    }
}
