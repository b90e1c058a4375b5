package meridian.etcd;

import static meridian.etcd.AccessContract.KEY;
import static meridian.etcd.AccessContract.LEASE;
import static meridian.etcd.AccessContract.USER;
import static meridian.etcd.AccessContract.closed;
import static meridian.etcd.Messages.bytes;

import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.protocol.AcquireRequest;
import meridian.protocol.AwaitBarrierRequest;
import meridian.protocol.AwaitLatchRequest;
import meridian.protocol.ChangeNumberRequest;
import meridian.protocol.ChangeReferenceRequest;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.CountDownLatchRequest;
import meridian.protocol.DrainPermitsRequest;
import meridian.protocol.GetLatchRequest;
import meridian.protocol.GetPermitsRequest;
import meridian.protocol.Hold;
import meridian.protocol.ReleaseRequest;
import meridian.protocol.SetLatchRequest;
import meridian.protocol.SetPermitsRequest;
import meridian.protocol.Value;

/** Locks, elections and other recipes, which the node executes with its own permissions. */
final class RecipeContracts {
    private RecipeContracts() {}

    static List<AccessContract> all() {
        return Stream.of(ofLocks(), ofElections(), ofCoordination(), ofOthersSessions(), ofSharedValues())
                .flatMap(List::stream)
                .toList();
    }

    private static List<AccessContract> ofLocks() {
        return List.of(
                closed(
                        "",
                        LockGrpc.getLockMethod(),
                        LockRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setLease(LEASE)
                                .build()),
                closed(
                        "",
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder().setKey(bytes(KEY)).build()));
    }

    private static List<AccessContract> ofCoordination() {
        AcquireRequest acquire = AcquireRequest.newBuilder()
                .setName(bytes(KEY))
                .setSession(LEASE)
                .setPatienceMillis(0)
                .setExclusive(AcquireRequest.Exclusive.getDefaultInstance())
                .build();
        Hold hold = Hold.newBuilder()
                .setKey(bytes(KEY))
                .setFence(1)
                .setSession(LEASE)
                .build();
        return List.of(
                closed("exclusive", CoordinationGrpc.getAcquireMethod(), acquire),
                closed(
                        "shared",
                        CoordinationGrpc.getAcquireMethod(),
                        acquire.toBuilder()
                                .setShared(AcquireRequest.Shared.getDefaultInstance())
                                .build()),
                closed(
                        "permits",
                        CoordinationGrpc.getAcquireMethod(),
                        acquire.toBuilder()
                                .setPermits(AcquireRequest.Permits.newBuilder().setCount(1))
                                .build()),
                closed(
                        "",
                        CoordinationGrpc.getReleaseMethod(),
                        ReleaseRequest.newBuilder().setHold(hold).build()),
                closed(
                        "",
                        CoordinationGrpc.getSetPermitsMethod(),
                        SetPermitsRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setPermits(1)
                                .build()),
                closed(
                        "",
                        CoordinationGrpc.getGetPermitsMethod(),
                        GetPermitsRequest.newBuilder().setName(bytes(KEY)).build()),
                closed(
                        "",
                        CoordinationGrpc.getDrainPermitsMethod(),
                        DrainPermitsRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setSession(LEASE)
                                .build()),
                closed(
                        "",
                        CoordinationGrpc.getSetLatchMethod(),
                        SetLatchRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setCount(1)
                                .build()),
                closed(
                        "",
                        CoordinationGrpc.getCountDownLatchMethod(),
                        CountDownLatchRequest.newBuilder().setName(bytes(KEY)).build()),
                closed(
                        "",
                        CoordinationGrpc.getGetLatchMethod(),
                        GetLatchRequest.newBuilder().setName(bytes(KEY)).build()),
                closed(
                        "",
                        CoordinationGrpc.getAwaitLatchMethod(),
                        AwaitLatchRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setPatienceMillis(0)
                                .build()),
                closed(
                        "",
                        CoordinationGrpc.getAwaitBarrierMethod(),
                        AwaitBarrierRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setSession(LEASE)
                                .setParties(2)
                                .setPatienceMillis(0)
                                .build()));
    }

    /** With a name that the user may use, but attaching a key to a lease also affects the lease's other keys. */
    private static List<AccessContract> ofOthersSessions() {
        AcquireRequest acquire = AcquireRequest.newBuilder()
                .setName(bytes(USER))
                .setSession(LEASE)
                .setPatienceMillis(0)
                .build();
        LeaderKey leader = LeaderKey.newBuilder()
                .setName(bytes(USER))
                .setKey(bytes(USER + "/1"))
                .setRev(1)
                .setLease(LEASE)
                .build();
        String detail = "in others' session";
        return List.of(
                closed(
                        detail,
                        LockGrpc.getLockMethod(),
                        LockRequest.newBuilder()
                                .setName(bytes(USER))
                                .setLease(LEASE)
                                .build()),
                closed(
                        detail,
                        ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.newBuilder()
                                .setName(bytes(USER))
                                .setLease(LEASE)
                                .build()),
                closed(
                        detail,
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.newBuilder().setLeader(leader).build()),
                closed(
                        detail + ", exclusive",
                        CoordinationGrpc.getAcquireMethod(),
                        acquire.toBuilder()
                                .setExclusive(AcquireRequest.Exclusive.getDefaultInstance())
                                .build()),
                closed(
                        detail + ", shared",
                        CoordinationGrpc.getAcquireMethod(),
                        acquire.toBuilder()
                                .setShared(AcquireRequest.Shared.getDefaultInstance())
                                .build()),
                closed(
                        detail + ", permits",
                        CoordinationGrpc.getAcquireMethod(),
                        acquire.toBuilder()
                                .setPermits(AcquireRequest.Permits.newBuilder().setCount(1))
                                .build()),
                closed(
                        detail,
                        CoordinationGrpc.getDrainPermitsMethod(),
                        DrainPermitsRequest.newBuilder()
                                .setName(bytes(USER))
                                .setSession(LEASE)
                                .build()),
                closed(
                        detail,
                        CoordinationGrpc.getAwaitBarrierMethod(),
                        AwaitBarrierRequest.newBuilder()
                                .setName(bytes(USER))
                                .setSession(LEASE)
                                .setParties(2)
                                .setPatienceMillis(0)
                                .build()));
    }

    private static List<AccessContract> ofSharedValues() {
        ChangeNumberRequest number =
                ChangeNumberRequest.newBuilder().setName(bytes(KEY)).build();
        ChangeReferenceRequest reference =
                ChangeReferenceRequest.newBuilder().setName(bytes(KEY)).build();
        return List.of(
                closed("a read", CoordinationGrpc.getChangeNumberMethod(), number),
                closed(
                        "a change",
                        CoordinationGrpc.getChangeNumberMethod(),
                        number.toBuilder().setAdd(1).build()),
                closed("a read", CoordinationGrpc.getChangeReferenceMethod(), reference),
                closed(
                        "a change",
                        CoordinationGrpc.getChangeReferenceMethod(),
                        reference.toBuilder().setSet(Value.getDefaultInstance()).build()));
    }

    private static List<AccessContract> ofElections() {
        LeaderKey leader = LeaderKey.newBuilder()
                .setName(bytes(KEY))
                .setKey(bytes(KEY))
                .setRev(1)
                .setLease(LEASE)
                .build();
        LeaderRequest whoLeads = LeaderRequest.newBuilder().setName(bytes(KEY)).build();
        return List.of(
                closed(
                        "",
                        ElectionGrpc.getCampaignMethod(),
                        CampaignRequest.newBuilder()
                                .setName(bytes(KEY))
                                .setLease(LEASE)
                                .build()),
                closed(
                        "",
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.newBuilder().setLeader(leader).build()),
                closed(
                        "",
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder().setLeader(leader).build()),
                closed("", ElectionGrpc.getLeaderMethod(), whoLeads),
                new AccessContract(
                        "Election/Observe",
                        ElectionGrpc.getObserveMethod().getFullMethodName(),
                        false,
                        channel -> ClientCalls.blockingServerStreamingCall(
                                        channel,
                                        ElectionGrpc.getObserveMethod(),
                                        // An authorized client receives nothing while the election has no leader.
                                        CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.SECONDS),
                                        whoLeads)
                                .forEachRemaining(_ -> {})));
    }
}
