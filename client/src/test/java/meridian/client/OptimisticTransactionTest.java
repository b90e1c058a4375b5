package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
class OptimisticTransactionTest extends WithServedStore {
    @Test
    void concurrent_transfers_are_each_applied_once() {
        client.kv().put("eu/ann", "1000");
        client.kv().put("us/bob", "0");

        List<Long> balances = Stream.of(client, other, client, other)
                .gather(Gatherers.mapConcurrent(
                        4,
                        meridian -> meridian.kv().transact(tx -> {
                            long ann = Long.parseLong(tx.get("eu/ann").orElseThrow());
                            long bob = Long.parseLong(tx.get("us/bob").orElseThrow());
                            tx.put("eu/ann", Long.toString(ann - 30));
                            tx.put("us/bob", Long.toString(bob + 30));
                            return ann - 30;
                        })))
                .toList();

        assertThat(balances).containsExactlyInAnyOrder(970L, 940L, 910L, 880L);
        assertThat(client.kv().get("us/bob").map(KeyValue::value)).contains(Bytes.utf8("120"));
    }

    @Test
    void a_key_that_is_added_to_a_listed_range_or_deleted_from_it_is_a_conflict() {
        client.kv().put("p/1", "v");
        Iterator<Runnable> meanwhile = List.<Runnable>of(
                        () -> other.kv().put("p/2", "v"), () -> other.kv().delete("p/1"), () -> {})
                .iterator();

        Set<Bytes> keys = client.kv().transact(tx -> {
            tx.put("p/own", "v");
            Set<Bytes> listed = tx.list(KeyRange.prefix("p/")).keySet();
            meanwhile.next().run();
            return listed;
        });

        assertThat(keys).extracting(Bytes::utf8).containsExactly("p/2", "p/own");
    }

    @Test
    void an_exception_counts_only_if_the_reads_were_current_and_writes_nothing() {
        assertThatThrownBy(() -> client.kv().transact(tx -> {
                    tx.put("written", "v");
                    Optional<String> read = tx.get("k");
                    if (read.isEmpty()) {
                        other.kv().put("k", "current");
                    }
                    throw new IllegalStateException(read.orElse("outdated"));
                }))
                .hasMessage("current");

        assertThat(client.kv().get("written")).isEmpty();
    }
}
