package meridian.etcd.service;

import com.google.protobuf.Empty;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.EtcdLimits;
import meridian.etcd.ServiceBuilder;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.StoreError;

/** Leases. */
public record LeaseService(Identity identity, EtcdLimits limits, OpenStreams streams) {
    private static final long GONE = -1;

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(LeaseGrpc.SERVICE_NAME, interceptor)
                .unary(LeaseGrpc.getLeaseGrantMethod(), this::grant)
                .unary(LeaseGrpc.getLeaseRevokeMethod(), this::revoke)
                .add(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        (call, headers) -> new KeepAliveStream(call, headers, interceptor, identity, streams)
                                .open(headers, limits))
                .unary(LeaseGrpc.getLeaseTimeToLiveMethod(), this::timeToLive)
                .unary(LaterFields.LEASE_LEASES, this::list)
                .build();
    }

    private CompletableFuture<LeaseGrantResponse> grant(CallContext context, LeaseGrantRequest request) {
        return context.store()
                .grantLease(request.getID(), Duration.ofSeconds(request.getTTL()))
                .thenApply(identity.responding((header, lease) -> LeaseGrantResponse.newBuilder()
                        .setHeader(header)
                        .setID(lease.id())
                        .setTTL(lease.timeToLive().toSeconds())
                        .build()));
    }

    private CompletableFuture<LeaseRevokeResponse> revoke(CallContext context, LeaseRevokeRequest request) {
        return context.store()
                .revokeLease(request.getID())
                .thenApply(outcome -> LeaseRevokeResponse.newBuilder()
                        .setHeader(identity.header(EtcdErrors.done(outcome).header()))
                        .build());
    }

    private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(CallContext context, LeaseTimeToLiveRequest request) {
        return context.store()
                .leaseStatus(request.getID(), request.getKeys())
                .thenApply(reply -> timeToLive(request.getID(), reply));
    }

    private LeaseTimeToLiveResponse timeToLive(long id, Reply<Store.LeaseStatus> reply) {
        if (reply instanceof Reply.Refused<Store.LeaseStatus>(StoreError.LeaseNotFound _)) {
            return LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(identity.header())
                    .setID(id)
                    .setTTL(GONE)
                    .build();
        }
        Reply.Done<Store.LeaseStatus> done = EtcdErrors.done(reply);
        Store.LeaseStatus status = done.value();
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(identity.header(done.header()))
                .setID(id)
                .setTTL(status.remaining().toSeconds())
                .setGrantedTTL(status.granted().toSeconds());
        for (Bytes key : status.keys()) {
            response.addKeys(ByteStrings.of(key));
        }
        return response.build();
    }

    private CompletableFuture<Empty> list(CallContext context, Empty request) {
        return context.store().leases().thenApply(identity.responding(LaterFields::leases));
    }
}
