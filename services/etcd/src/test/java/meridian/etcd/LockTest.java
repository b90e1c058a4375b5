package meridian.etcd;

import static meridian.etcd.Messages.bytes;
import static meridian.etcd.Messages.delete;
import static meridian.etcd.Messages.get;
import static meridian.etcd.Messages.getPrefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks as etcd's clients use them. */
@Tag("node")
@Tag("smoke")
class LockTest {
    private static final long TIMEOUT_SECONDS = 20;

    @TempDir
    Path folder;

    private EtcdFixture fixture;
    private ErrorContract.Client client;

    @BeforeEach
    void start() {
        fixture = new EtcdFixture(folder);
        client = fixture.client();
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private long lease(long id) {
        return client.lease()
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(id).setTTL(3_600).build())
                .getID();
    }

    private ListenableFuture<LockResponse> lock(String name, long lease) {
        return LockGrpc.newFutureStub(fixture.channel())
                .lock(LockRequest.newBuilder()
                        .setName(bytes(name))
                        .setLease(lease)
                        .build());
    }

    private static LockResponse await(ListenableFuture<LockResponse> response) throws Exception {
        return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void unlock(ByteString key) {
        client.lock().unlock(UnlockRequest.newBuilder().setKey(key).build());
    }

    private long standing(String name) {
        return client.kv().range(getPrefix(name + "/")).getCount();
    }

    private void awaitStanding(String name, long count) {
        Await.until(count + " stand in line", () -> standing(name) == count);
    }

    @Test
    void the_key_of_a_lock_is_its_name_and_its_lease_in_hexadecimal_digits() throws Exception {
        LockResponse response = await(lock("job", lease(0xbeef)));
        assertThat(response.getKey()).isEqualTo(bytes("job/beef"));
        KeyValue key = client.kv().range(get("job/beef")).getKvs(0);
        assertThat(key.getLease()).isEqualTo(0xbeef);
        assertThat(key.getCreateRevision()).isEqualTo(response.getHeader().getRevision());
        assertThat(response.getHeader().getMemberId()).isNotZero();
    }

    @Test
    void a_lock_without_a_lease_gets_its_own() throws Exception {
        LockResponse response = await(lock("job", 0));
        KeyValue key = client.kv().range(get(response.getKey().toStringUtf8())).getKvs(0);
        assertThat(key.getLease()).isNotZero();
        client.lease()
                .leaseRevoke(
                        LeaseRevokeRequest.newBuilder().setID(key.getLease()).build());
        assertThat(standing("job")).isZero();
    }

    @Test
    void an_unlock_lets_the_next_one_in() throws Exception {
        LockResponse first = await(lock("job", lease(1)));
        ListenableFuture<LockResponse> second = lock("job", lease(2));
        awaitStanding("job", 2);
        assertThat(second.isDone()).isFalse();
        unlock(first.getKey());
        assertThat(await(second).getKey()).isEqualTo(bytes("job/2"));
        assertThat(await(lock("job", 2)).getKey()).isEqualTo(bytes("job/2"));
    }

    @Test
    void a_key_based_lock_shares_the_same_queue() throws Exception {
        client.kv()
                .put(PutRequest.newBuilder()
                        .setKey(bytes("job/1"))
                        .setLease(lease(1))
                        .build());
        ListenableFuture<LockResponse> second = lock("job", lease(2));
        awaitStanding("job", 2);
        assertThat(second.isDone()).isFalse();
        client.kv().deleteRange(delete("job/1"));
        await(second);
    }

    @Test
    void a_cancelled_call_waits_no_more() throws Exception {
        LockResponse first = await(lock("job", lease(1)));
        ListenableFuture<LockResponse> second = lock("job", lease(2));
        awaitStanding("job", 2);
        ListenableFuture<LockResponse> third = lock("job", lease(3));
        awaitStanding("job", 3);
        second.cancel(true);
        awaitStanding("job", 2);
        unlock(first.getKey());
        assertThat(await(third).getKey()).isEqualTo(bytes("job/3"));
    }

    /** etcd 3.4.23 returns the lock here, although its key is gone. */
    @Test
    void a_waiter_whose_lease_expired_gets_an_error() throws Exception {
        LockResponse first = await(lock("job", lease(1)));
        ListenableFuture<LockResponse> second = lock("job", lease(2));
        awaitStanding("job", 2);
        client.lease().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(2).build());
        unlock(first.getKey());
        assertThatThrownBy(() -> await(second))
                .isInstanceOf(ExecutionException.class)
                .hasMessageEndingWith("UNKNOWN: mutex: session is expired");
    }

    @Test
    void a_waiter_is_notified_at_once_when_the_server_closes() throws Exception {
        await(lock("job", lease(1)));
        ListenableFuture<LockResponse> second = lock("job", lease(2));
        awaitStanding("job", 2);
        fixture.etcdServer().close();
        assertThatThrownBy(() -> await(second)).hasMessageContaining("etcdserver: server stopped");
    }

    @Test
    void waiting_calls_are_limited_by_their_size() throws Exception {
        String name = "x".repeat(100_000);
        await(lock(name, lease(1)));
        long waiter = lease(2);
        List<ListenableFuture<LockResponse>> calls =
                IntStream.range(0, 150).mapToObj(_ -> lock(name, waiter)).toList();

        assertThatThrownBy(() -> await(Futures.inCompletionOrder(calls).getFirst()))
                .hasMessageContaining("too many requests");
    }
}
