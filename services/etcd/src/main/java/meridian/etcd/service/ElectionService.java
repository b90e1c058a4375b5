package meridian.etcd.service;

import io.etcd.jetcd.api.CampaignRequest;
import io.etcd.jetcd.api.CampaignResponse;
import io.etcd.jetcd.api.ElectionGrpc;
import io.etcd.jetcd.api.LeaderKey;
import io.etcd.jetcd.api.LeaderRequest;
import io.etcd.jetcd.api.LeaderResponse;
import io.etcd.jetcd.api.ProclaimRequest;
import io.etcd.jetcd.api.ProclaimResponse;
import io.etcd.jetcd.api.ResignRequest;
import io.etcd.jetcd.api.ResignResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.coordination.Coordination;
import meridian.coordination.Election;
import meridian.coordination.Fence;
import meridian.coordination.Hold;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.store.KeyValue;
import meridian.store.Reply;

/** Elections. */
public record ElectionService(Coordination coordination, Identity identity, OpenStreams streams) {
    private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
    private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
    private static final Status NO_LEADER_NAMED = Status.UNKNOWN.withDescription("\"leader\" field must be provided");
    private static final Contenders CONTENDERS = new Contenders(NOT_LEADER);

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(ElectionGrpc.SERVICE_NAME, interceptor)
                .add(ElectionGrpc.getCampaignMethod(), WaitingCall.opening(this::campaign, interceptor, streams))
                .unary(ElectionGrpc.getProclaimMethod(), this::proclaim)
                .unary(ElectionGrpc.getResignMethod(), this::resign)
                .unary(ElectionGrpc.getLeaderMethod(), this::leader)
                .add(
                        ElectionGrpc.getObserveMethod(),
                        (call, headers) -> new ObserveStream(call, headers, this, interceptor, streams).open(headers))
                .build();
    }

    Election election(LeaderRequest request) {
        return coordination.election(ByteStrings.toBytes(request.getName()));
    }

    LeaderResponse response(KeyValue leader, Reply.Header header) {
        return LeaderResponse.newBuilder()
                .setHeader(identity.header(header))
                .setKv(Replies.keyValue(leader))
                .build();
    }

    private WaitingCall.Wait<CampaignResponse> campaign(CallContext context, CampaignRequest request) {
        Election election = coordination.election(ByteStrings.toBytes(request.getName()));
        Bytes value = ByteStrings.toBytes(request.getValue());
        return CONTENDERS.enter(
                context,
                request.getName(),
                request.getLease(),
                lease -> election.campaign(lease, value),
                (hold, header) -> elected(request, hold, header));
    }

    private CampaignResponse elected(CampaignRequest request, Hold hold, Reply.Header header) {
        return CampaignResponse.newBuilder()
                .setHeader(identity.header(header))
                .setLeader(LeaderKey.newBuilder()
                        .setName(request.getName())
                        .setKey(ByteStrings.of(hold.key()))
                        .setRev(hold.fence().revision())
                        .setLease(hold.lease()))
                .build();
    }

    private CompletableFuture<ProclaimResponse> proclaim(CallContext context, ProclaimRequest request) {
        LeaderKey leader = named(request.hasLeader(), request.getLeader());
        Bytes value = ByteStrings.toBytes(request.getValue());
        return Contenders.inEtcdsWords(context.may(Permission.Action.READ_WRITE, keys(leader), leader.getLease())
                .thenCompose(_ -> CONTENDERS.lease(context, leader.getLease()))
                .thenCompose(lease -> anyElection(leader).proclaim(hold(leader, lease), value))
                .thenApply(this::proclaimed));
    }

    private ProclaimResponse proclaimed(Reply<Boolean> outcome) {
        Reply.Done<Boolean> done = EtcdErrors.done(outcome);
        if (!done.value()) {
            throw EtcdErrors.because(NOT_LEADER);
        }
        return ProclaimResponse.newBuilder()
                .setHeader(identity.header(done.header()))
                .build();
    }

    /** Resigning succeeds for a non-leader too, as in etcd. */
    private CompletableFuture<ResignResponse> resign(CallContext context, ResignRequest request) {
        LeaderKey leader = named(request.hasLeader(), request.getLeader());
        return Contenders.inEtcdsWords(context.may(Permission.Action.READ_WRITE, keys(leader))
                .thenCompose(_ -> anyElection(leader).resign(hold(leader, leader.getLease())))
                .thenApply(outcome -> ResignResponse.newBuilder()
                        .setHeader(identity.header(EtcdErrors.done(outcome).header()))
                        .build()));
    }

    private CompletableFuture<LeaderResponse> leader(CallContext context, LeaderRequest request) {
        return context.may(Permission.Action.READ, Contenders.keys(request.getName()))
                .thenCompose(_ -> election(request).leader())
                .thenApply(reply -> {
                    Reply.Done<Optional<KeyValue>> done = EtcdErrors.done(reply);
                    return response(done.value().orElseThrow(() -> EtcdErrors.because(NO_LEADER)), done.header());
                });
    }

    private static LeaderKey named(boolean isNamed, LeaderKey leader) {
        if (!isNamed) {
            throw EtcdErrors.because(NO_LEADER_NAMED);
        }
        if (leader.getKey().isEmpty()) {
            throw EtcdErrors.because(Contenders.inEtcdsWords(EtcdErrors.EMPTY_KEY));
        }
        return leader;
    }

    /** The key is supplied by the client, and need not be under the name. */
    private static KeyRange keys(LeaderKey leader) {
        return KeyRange.single(ByteStrings.toBytes(leader.getKey()));
    }

    private Election anyElection(LeaderKey leader) {
        return coordination.election(ByteStrings.toBytes(leader.getName()));
    }

    private static Hold hold(LeaderKey leader, long lease) {
        return new Hold(ByteStrings.toBytes(leader.getKey()), lease, new Fence(leader.getRev()));
    }
}
