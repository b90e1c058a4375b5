package meridian.coordination;

import static meridian.coordination.CoordinationFixture.await;
import static meridian.coordination.CoordinationFixture.bytes;
import static meridian.coordination.CoordinationFixture.done;
import static meridian.coordination.CoordinationFixture.ended;
import static meridian.coordination.CoordinationFixture.held;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Machine;
import meridian.base.Outcome.Refusal;
import meridian.store.Reply;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two sides of a lock. */
class ReadWriteLockTest {
    private static final int READERS = 500;

    @TempDir
    Path folder;

    private CoordinationFixture fixture;
    private FencedLock lock;

    @BeforeEach
    void open() {
        fixture = new CoordinationFixture(folder);
        lock = fixture.lock("job");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void awaitKeys(int count) {
        Await.until(count + " stand in line", () -> fixture.keys("job/").size() == count);
    }

    private void release(Hold hold) {
        assertThat(done(await(lock.release(hold)))).isTrue();
    }

    @Test
    void readers_share_and_their_keys_are_marked_shared() {
        Hold first = held(lock.acquireShared(fixture.session()));
        Hold second = held(lock.acquireShared(fixture.session()));
        assertThat(first.shared()).isTrue();
        assertThat(second.fence()).isGreaterThan(first.fence());
        assertThat(fixture.keys("job/"))
                .hasSize(2)
                .allSatisfy(key -> assertThat(key.value()).isEqualTo(AcquireMode.SHARED));
    }

    @Test
    void a_writer_waits_for_all_readers() {
        Hold first = held(lock.acquireShared(fixture.session()));
        Hold second = held(lock.acquireShared(fixture.session()));
        Claim<Acquisition> writer = lock.acquire(fixture.session());
        awaitKeys(3);
        release(first);
        awaitKeys(2);
        assertThat(writer.outcome()).isNotDone();
        release(second);
        assertThat(held(writer).fence()).isGreaterThan(second.fence());
    }

    @Test
    void a_reader_does_not_overtake_a_waiting_writer() {
        Hold reader = held(lock.acquireShared(fixture.session()));
        Claim<Acquisition> writer = lock.acquire(fixture.session());
        awaitKeys(2);
        Claim<Acquisition> late = lock.acquireShared(fixture.session());
        awaitKeys(3);
        assertThat(late.outcome()).isNotDone();
        assertThat(ended(lock.tryAcquireShared(fixture.session()))).isEqualTo(new Acquisition.GivenUp());
        release(reader);
        Hold alone = held(writer);
        assertThat(late.outcome()).isNotDone();
        release(alone);
        held(late);
    }

    @Test
    void all_waiting_readers_acquire_together() {
        Hold writer = held(lock.acquire(fixture.session()));
        List<Claim<Acquisition>> readers = new ArrayList<>();
        for (int i = 0; i < READERS; i++) {
            readers.add(lock.acquireShared(fixture.session()));
        }
        awaitKeys(READERS + 1);
        Claim<Acquisition> next = lock.acquire(fixture.session());
        awaitKeys(READERS + 2);
        release(writer);
        List<Hold> holds = readers.stream().map(CoordinationFixture::held).toList();
        assertThat(next.outcome()).isNotDone();
        holds.forEach(this::release);
        held(next);
    }

    @Test
    void a_canceled_writer_unblocks_the_readers_behind_it() {
        held(lock.acquireShared(fixture.session()));
        Claim<Acquisition> writer = lock.acquire(fixture.session());
        awaitKeys(2);
        Claim<Acquisition> reader = lock.acquireShared(fixture.session());
        awaitKeys(3);
        writer.cancel();
        assertThat(ended(writer)).isEqualTo(new Acquisition.GivenUp());
        held(reader);
    }

    @Test
    void trying_to_share_leaves_nothing_behind() {
        Hold writer = held(lock.acquire(fixture.session()));
        long session = fixture.session();
        long entries = fixture.entries();
        assertThat(ended(lock.tryAcquireShared(session))).isEqualTo(new Acquisition.GivenUp());
        assertThat(fixture.entries()).isEqualTo(entries);
        release(writer);
        Hold reader = held(lock.tryAcquireShared(session));
        assertThat(held(lock.tryAcquireShared(fixture.session())).shared()).isTrue();
        assertThat(held(lock.tryAcquireShared(session))).isEqualTo(reader);
        assertThat(ended(lock.tryAcquire(fixture.session()))).isEqualTo(new Acquisition.GivenUp());
    }

    @Test
    void the_holder_can_downgrade_atomically() {
        long session = fixture.session();
        Hold alone = held(lock.acquire(session));
        Claim<Acquisition> otherReader = lock.acquireShared(fixture.session());
        awaitKeys(2);
        Claim<Acquisition> otherWriter = lock.acquire(fixture.session());
        awaitKeys(3);
        Hold shared = held(lock.acquireShared(session));
        assertThat(shared.fence()).isEqualTo(alone.fence());
        assertThat(otherReader.outcome()).isNotDone();
        release(alone);
        held(otherReader);
        assertThat(otherWriter.outcome()).isNotDone();
        assertThat(fixture.writeAs(shared, "guarded", "1")).isTrue();
        release(shared);
        assertThat(done(await(lock.release(shared)))).isFalse();
        release(held(otherReader));
        held(otherWriter);
    }

    @Test
    void releasing_either_side_keeps_the_other() {
        long session = fixture.session();
        Hold alone = held(lock.acquire(session));
        Hold shared = held(lock.acquireShared(session));
        release(shared);
        Claim<Acquisition> reader = lock.acquireShared(fixture.session());
        awaitKeys(2);
        assertThat(reader.outcome()).isNotDone();
        assertThat(done(await(lock.release(shared)))).isFalse();
        release(alone);
        held(reader);
    }

    @Test
    void releasing_one_side_twice_keeps_the_other() {
        long session = fixture.session();
        Hold alone = held(lock.acquire(session));
        Hold shared = held(lock.acquireShared(session));
        release(alone);
        assertThat(done(await(lock.release(alone)))).isFalse();
        assertThat(fixture.keys("job/")).hasSize(1);
        release(shared);
        assertThat(fixture.keys("job/")).isEmpty();
    }

    @Test
    void a_reader_cannot_upgrade() {
        long session = fixture.session();
        Hold shared = held(lock.acquireShared(session));
        for (CompletableFuture<Reply<Acquisition>> attempt :
                List.of(lock.acquire(session).outcome(), lock.tryAcquire(session))) {
            assertThat(await(attempt)).isInstanceOfSatisfying(Reply.NotApplied.class, refused -> {
                assertThat(refused.refusal()).isEqualTo(Refusal.INVALID);
                assertThat(refused.message()).contains("already holds or waits for the shared side");
            });
        }
        assertThat(held(lock.acquireShared(session))).isEqualTo(shared);
    }

    @Test
    void a_waiting_writer_gets_the_shared_side_only_afterwards() {
        Hold holder = held(lock.acquireShared(fixture.session()));
        long session = fixture.session();
        Claim<Acquisition> alone = lock.acquire(session);
        awaitKeys(2);
        assertThat(await(lock.acquireShared(session).outcome()))
                .isInstanceOfSatisfying(Reply.NotApplied.class, refused -> {
                    assertThat(refused.refusal()).isEqualTo(Refusal.INVALID);
                    assertThat(refused.message()).contains("is waiting for the exclusive side");
                });
        release(holder);
        held(alone);
        assertThat(held(lock.acquireShared(session)).shared()).isTrue();
    }

    @Test
    void a_waiter_refused_the_other_side_can_still_cancel() {
        held(lock.acquireShared(fixture.session()));
        long session = fixture.session();
        Claim<Acquisition> alone = lock.acquire(session);
        awaitKeys(2);
        await(lock.acquireShared(session).outcome());
        alone.cancel();
        awaitKeys(1);
    }

    /** As when its connection broke, and the first node gets the store's response only later. */
    @Test
    void the_other_side_acquired_on_another_node_is_not_lost() {
        LateStore late = new LateStore(fixture.store(), 1);
        try (Coordination elsewhere = Coordination.open(late, CoordinationConfig.DEFAULT, Machine.randomness())) {
            long session = fixture.session();
            Hold alone = held(lock.acquire(session));
            Claim<Acquisition> first = elsewhere.lock(bytes("job")).acquireShared(session);
            fixture.awaitAskedAgain("job/");
            Hold shared = held(lock.acquireShared(session));
            first.cancel();
            late.respond();
            await(first.outcome());
            release(alone);
            release(shared);
        }
    }

    @Test
    void trying_to_share_leaves_an_attempt_alone_that_waits_for_it() {
        try (Coordination elsewhere =
                Coordination.open(fixture.store(), CoordinationConfig.DEFAULT, Machine.randomness())) {
            Hold alone = held(lock.acquire(fixture.session()));
            long session = fixture.session();
            Claim<Acquisition> waits = lock.acquireShared(session);
            awaitKeys(2);
            assertThat(ended(elsewhere.lock(bytes("job")).tryAcquireShared(session)))
                    .isEqualTo(new Acquisition.GivenUp());
            release(alone);
            release(held(waits));
        }
    }

    @Test
    void an_expired_session_releases_both_sides() {
        long session = fixture.session();
        held(lock.acquire(session));
        held(lock.acquireShared(session));
        Claim<Acquisition> next = lock.acquire(fixture.session());
        awaitKeys(2);
        fixture.end(session);
        held(next);
    }
}
