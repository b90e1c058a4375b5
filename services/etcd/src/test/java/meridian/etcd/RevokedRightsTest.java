package meridian.etcd;

import static meridian.etcd.Messages.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.LockResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.store.Accounts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long-running calls are closed when their caller loses the permission. */
@Tag("node")
class RevokedRightsTest {
    private static final long TIMEOUT_SECONDS = 30;
    private static final String PASSWORD = "known to both";
    private static final String NAME = "shared/name";

    private EtcdFixture fixture;
    private Accounts accounts;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        fixture = new EtcdFixture(folder);
        accounts = fixture.store().accounts();
        await(fixture.store().grantLease(1, Duration.ofDays(1)));
        await(fixture.store().grantLease(2, Duration.ofDays(1)));
        await(accounts.addUser("root", PASSWORD));
        await(accounts.change(new AccessChange.GrantRole("root", "root")));
        await(accounts.addUser("anna", PASSWORD));
        KeyRange keys = KeyRange.prefix(Bytes.utf8("shared/"));
        await(accounts.change(new AccessChange.AddRole("sharer")));
        await(accounts.change(new AccessChange.GrantPermission(
                "sharer", new Permission(Permission.Action.READ_WRITE, keys.start(), keys.end()))));
        await(accounts.change(new AccessChange.GrantRole("anna", "sharer")));
        await(accounts.enable());
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private static <T> T await(CompletableFuture<T> result)
            throws InterruptedException, ExecutionException, TimeoutException {
        return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private Channel as(String user) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(fixture.channel())
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName(user)
                                .setPassword(PASSWORD)
                                .build())
                        .getToken());
        return ClientInterceptors.intercept(fixture.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The first response, and the final status. */
    private record Watched<T>(CompletableFuture<T> first, CompletableFuture<Status.Code> end)
            implements StreamObserver<T> {
        Watched() {
            this(new CompletableFuture<>(), new CompletableFuture<>());
        }

        @Override
        public void onNext(T response) {
            first.complete(response);
        }

        @Override
        public void onError(Throwable error) {
            end.complete(Status.fromThrowable(error).getCode());
        }

        @Override
        public void onCompleted() {
            end.complete(Status.Code.OK);
        }
    }

    @Test
    void an_election_observer_is_closed_when_it_loses_read_permission() throws Exception {
        ElectionGrpc.newBlockingStub(as("root"))
                .campaign(CampaignRequest.newBuilder()
                        .setName(bytes(NAME))
                        .setLease(1)
                        .build());
        Watched<LeaderResponse> anna = new Watched<>();
        ElectionGrpc.newStub(as("anna"))
                .observe(LeaderRequest.newBuilder().setName(bytes(NAME)).build(), anna);
        await(anna.first());
        assertThat(anna.end()).isNotDone();
        await(accounts.change(new AccessChange.RevokeRole("anna", "sharer")));
        assertThat(await(anna.end())).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    /** Includes the lock holder. */
    private long inLine() {
        return KVGrpc.newBlockingStub(as("root"))
                .range(RangeRequest.newBuilder()
                        .setKey(bytes(NAME + "/"))
                        .setRangeEnd(bytes(NAME + "0"))
                        .setCountOnly(true)
                        .build())
                .getCount();
    }

    @Test
    void a_deleted_user_stops_waiting_for_a_lock() throws Exception {
        LockGrpc.newBlockingStub(as("root"))
                .lock(LockRequest.newBuilder().setName(bytes(NAME)).setLease(1).build());
        Watched<LockResponse> anna = new Watched<>();
        LockGrpc.newStub(as("anna"))
                .lock(LockRequest.newBuilder().setName(bytes(NAME)).setLease(2).build(), anna);
        while (inLine() < 2) {
            Thread.onSpinWait();
        }
        assertThat(anna.end()).isNotDone();
        await(accounts.change(new AccessChange.DeleteUser("anna")));
        assertThat(await(anna.end())).isNotEqualTo(Status.Code.OK);
        assertThat(anna.first()).isNotDone();
    }
}
