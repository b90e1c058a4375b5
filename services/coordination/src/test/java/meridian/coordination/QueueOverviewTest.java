package meridian.coordination;

import static meridian.coordination.CoordinationFixture.await;
import static meridian.coordination.CoordinationFixture.bytes;
import static meridian.coordination.CoordinationFixture.done;
import static meridian.coordination.CoordinationFixture.held;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import meridian.base.Bytes;
import meridian.coordination.QueueOverview.Kind;
import meridian.store.Operation;
import meridian.store.Transaction;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueueOverviewTest {
    @TempDir
    Path folder;

    private CoordinationFixture fixture;

    @BeforeEach
    void open() {
        fixture = new CoordinationFixture(folder);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private QueueOverview.Queue queue(String name) {
        return QueueOverview.read(fixture.store()).queue(bytes(name)).orElseThrow();
    }

    private void awaitQueued(String name, int count) {
        Await.until(count + " stand there", () -> fixture.keys(name + "/").size() == count);
    }

    @Test
    void each_kind_is_listed_with_holders_and_waiters() {
        held(fixture.lock("jobs/nightly").acquire(fixture.session()));
        fixture.lock("jobs/nightly").acquire(fixture.session());
        awaitQueued("jobs/nightly", 2);
        held(fixture.lock("book").acquireShared(fixture.session()));
        held(fixture.lock("book").acquireShared(fixture.session()));
        Semaphore pool = fixture.coordination().semaphore(bytes("pool"));
        done(await(pool.setPermits(1)));
        held(pool.acquire(fixture.session(), 1, 7));
        pool.acquire(fixture.session(), 1, 8);
        awaitQueued("pool", 3);
        held(fixture.coordination().election(bytes("chief")).campaign(fixture.session(), bytes("n1")));

        assertThat(QueueOverview.read(fixture.store()).names())
                .containsExactly(bytes("book"), bytes("chief"), bytes("jobs/nightly"), bytes("pool"));
        assertIs("jobs/nightly", Kind.LOCK, 1, 1);
        assertIs("book", Kind.RW, 2, 0);
        assertIs("pool", Kind.SEMAPHORE, 1, 1);
        assertIs("chief", Kind.ELECTION, 1, 0);
        QueueOverview.Entry leader = queue("chief").holders().getFirst();
        assertThat(leader.keyValue().value()).isEqualTo(bytes("n1"));
        assertThat(leader.remaining().orElseThrow().remaining()).isPositive();
    }

    private void assertIs(String name, Kind kind, int holders, int waiters) {
        QueueOverview.Queue queue = queue(name);
        assertThat(queue.kind()).as(name).isEqualTo(kind);
        assertThat(queue.holders()).as(name).hasSize(holders);
        assertThat(queue.waiters()).as(name).hasSize(waiters);
    }

    @Test
    void other_keys_with_a_lease_are_no_locks() {
        long lease = fixture.session();
        Bytes value = bytes("10.0.0.1");
        await(fixture.store()
                .transact(Transaction.of(new Operation.Put(bytes("services/a"), value, lease, false, false, false))));

        assertThat(QueueOverview.read(fixture.store()).names()).isEmpty();
    }
}
