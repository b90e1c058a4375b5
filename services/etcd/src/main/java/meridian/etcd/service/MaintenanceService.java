package meridian.etcd.service;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.HashResponse;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.MoveLeaderResponse;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import meridian.base.NodeId;
import meridian.base.Version;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.EtcdTimes;
import meridian.etcd.RequestListener;
import meridian.etcd.ServiceBuilder;
import meridian.raft.Member;
import meridian.raft.Replicator;
import meridian.raft.Role;
import meridian.server.Tasks;
import meridian.store.Reply;
import meridian.store.Store;

/**
 * etcd's Maintenance service.
 *
 * @param snapshots refuses more than may be streamed at a time
 */
public record MaintenanceService(Identity identity, EtcdTimes times, Executor blocking, Executor snapshots) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(MaintenanceGrpc.SERVICE_NAME, interceptor)
                .unary(MaintenanceGrpc.getAlarmMethod(), this::alarm)
                .unary(MaintenanceGrpc.getStatusMethod(), this::status)
                .unary(MaintenanceGrpc.getDefragmentMethod(), this::defragment)
                .unary(MaintenanceGrpc.getHashMethod(), this::hash)
                .unary(MaintenanceGrpc.getHashKVMethod(), this::hashKeyValues)
                .add(MaintenanceGrpc.getSnapshotMethod(), (call, headers) -> snapshot(call, headers, interceptor))
                .forAdmins(MaintenanceGrpc.getMoveLeaderMethod(), this::moveLeader)
                .build();
    }

    private CompletableFuture<StatusResponse> status(CallContext context, StatusRequest request) {
        Store.StoreStatus status = context.store().status();
        Replicator.Status group = status.group();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(identity.header(status.revision(), group.term()))
                .setVersion(Version.ETCD_API)
                .setDbSize(status.sizeOnDisk())
                .setDbSizeInUse(status.sizeInUse())
                .setLeader(group.leader()
                        .map(leader -> Identity.number(group, leader))
                        .orElse(0L))
                .setRaftIndex(Math.max(0, group.committed()))
                .setRaftTerm(group.term())
                .setRaftAppliedIndex(Math.max(0, group.applied().index()))
                .setIsLearner(group.role() == Role.LEARNER);
        if (group.leader().isEmpty()) {
            response.addErrors(EtcdErrors.text(EtcdErrors.NO_LEADER));
        }
        for (Store.Alarm alarm : status.alarms()) {
            response.addErrors(Alarms.text(group, alarm));
        }
        return CompletableFuture.completedFuture(response.build());
    }

    private CompletableFuture<AlarmResponse> alarm(CallContext context, AlarmRequest request) {
        boolean onlyAsks = request.getAction() == AlarmRequest.AlarmAction.GET;
        return onlyAsks ? alarmed(context, request) : context.asAdmin(() -> alarmed(context, request));
    }

    private CompletableFuture<AlarmResponse> alarmed(CallContext context, AlarmRequest request) {
        Store.StoreStatus before = context.store().status();
        return context.store()
                .alarm(Alarms.change(request, before.group()))
                .thenApply(identity.responding((header, result) -> AlarmResponse.newBuilder()
                        .setHeader(header)
                        .addAllAlarms(Alarms.respond(request, before, result))
                        .build()));
    }

    private CompletableFuture<DefragmentResponse> defragment(CallContext context, DefragmentRequest request) {
        return Tasks.supply(
                () -> {
                    context.store().defragment();
                    return DefragmentResponse.newBuilder()
                            .setHeader(identity.header())
                            .build();
                },
                blocking);
    }

    private CompletableFuture<HashResponse> hash(CallContext context, HashRequest request) {
        return context.store()
                .hash(0)
                .thenApply(identity.responding((header, result) -> HashResponse.newBuilder()
                        .setHeader(header)
                        .setHash(shortened(result.hash()))
                        .build()));
    }

    private CompletableFuture<HashKVResponse> hashKeyValues(CallContext context, HashKVRequest request) {
        return context.store().hash(Math.max(0, request.getRevision())).thenApply(reply -> {
            Reply.Done<Store.HashResult> done = EtcdErrors.done(reply);
            HashKVResponse.Builder response = HashKVResponse.newBuilder()
                    .setHeader(identity.header(done.header()))
                    .setHash(shortened(done.value().hash()))
                    .setCompactRevision(done.value().compactedRevision());
            return LaterFields.hashRevision(response, done.value().hashedRevision())
                    .build();
        });
    }

    private static int shortened(long hash) {
        return (int) (hash ^ hash >>> 32);
    }

    private RequestListener<SnapshotRequest> snapshot(
            ServerCall<?, SnapshotResponse> call, Metadata headers, AuthInterceptor interceptor) {
        call.request(1);
        return new SnapshotStream(call, headers, interceptor, identity, times.snapshotStallMax(), snapshots);
    }

    private CompletableFuture<MoveLeaderResponse> moveLeader(CallContext context, MoveLeaderRequest request) {
        Replicator.Status group = context.store().status().group();
        if (!group.leader().equals(Optional.of(group.self()))) {
            throw EtcdErrors.because(EtcdErrors.NOT_LEADER);
        }
        NodeId target = transferee(group, request.getTargetID());
        return context.store().transferLeadership(target).thenApply(outcome -> {
            EtcdErrors.done(outcome);
            return MoveLeaderResponse.newBuilder().setHeader(identity.header()).build();
        });
    }

    private static NodeId transferee(Replicator.Status group, long number) {
        for (Member member : group.members()) {
            if (Identity.number(member.peer()) == number && !member.learner()) {
                return member.node();
            }
        }
        throw EtcdErrors.because(EtcdErrors.BAD_TRANSFEREE);
    }
}
