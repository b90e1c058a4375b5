package meridian.etcd.service;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MemberUpdateResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.raft.Member;
import meridian.raft.UnstartedMember;
import meridian.store.Reply;
import meridian.store.Store;

/**
 * etcd's Cluster service: membership.
 *
 * @param portShift the offset of this port from the default space's port
 * @param peerTls whether the nodes use TLS among each other; either all do, or none
 */
public record ClusterService(Identity identity, int portShift, boolean peerTls) {
    private static final Status NO_UPDATE = Status.UNIMPLEMENTED.withDescription(
            "meridian: a member's addresses cannot be changed: remove the member and add it with the new ones");

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(ClusterGrpc.SERVICE_NAME, interceptor)
                .unary(ClusterGrpc.getMemberListMethod(), this::list)
                .forAdmins(ClusterGrpc.getMemberAddMethod(), this::add)
                .forAdmins(ClusterGrpc.getMemberRemoveMethod(), this::remove)
                .forAdmins(ClusterGrpc.getMemberPromoteMethod(), this::promote)
                .forAdmins(ClusterGrpc.getMemberUpdateMethod(), this::update)
                .build();
    }

    private CompletableFuture<MemberListResponse> list(CallContext context, MemberListRequest request) {
        return CompletableFuture.completedFuture(MemberListResponse.newBuilder()
                .setHeader(identity.header())
                .addAllMembers(Members.translate(members(context), peerTls).stream()
                        .map(this::shifted)
                        .toList())
                .build());
    }

    /** The node need not run: it joins by itself when it starts. */
    private CompletableFuture<MemberAddResponse> add(CallContext context, MemberAddRequest request) {
        UnstartedMember added = Members.toAdd(request, members(context));
        return context.store()
                .addMember(added)
                .thenApply(outcome -> MemberAddResponse.newBuilder()
                        .setHeader(identity.header())
                        .addAllMembers(changed(outcome))
                        .setMember(Members.translate(added, peerTls))
                        .build());
    }

    private CompletableFuture<MemberRemoveResponse> remove(CallContext context, MemberRemoveRequest request) {
        return context.store()
                .removeMember(Members.peer(members(context), request.getID()))
                .thenApply(outcome -> MemberRemoveResponse.newBuilder()
                        .setHeader(identity.header())
                        .addAllMembers(changed(outcome))
                        .build());
    }

    private CompletableFuture<MemberPromoteResponse> promote(CallContext context, MemberPromoteRequest request) {
        Store.Members members = members(context);
        Address peer = Members.peer(members, request.getID());
        Member member = members.started().stream()
                .filter(started -> started.peer().equals(peer))
                .findFirst()
                .orElseThrow(() -> EtcdErrors.because(EtcdErrors.LEARNER_NOT_READY));
        if (!member.learner()) {
            throw EtcdErrors.because(EtcdErrors.NOT_A_LEARNER);
        }
        if (!members.added().contains(new UnstartedMember(peer, true))) {
            throw EtcdErrors.because(EtcdErrors.NO_VOTE_LEFT);
        }
        return context.store()
                .promoteMember(member.node())
                .thenApply(outcome -> MemberPromoteResponse.newBuilder()
                        .setHeader(identity.header())
                        .addAllMembers(changed(outcome))
                        .build());
    }

    private CompletableFuture<MemberUpdateResponse> update(CallContext context, MemberUpdateRequest request) {
        Members.peer(members(context), request.getID());
        throw EtcdErrors.because(NO_UPDATE);
    }

    private io.etcd.jetcd.api.Member shifted(io.etcd.jetcd.api.Member member) {
        if (portShift == 0 || member.getClientURLsCount() == 0) {
            return member;
        }
        URI url = URI.create(member.getClientURLs(0));
        return member.toBuilder()
                .setClientURLs(0, url.getScheme() + "://" + url.getHost() + ":" + (url.getPort() + portShift))
                .build();
    }

    private static Store.Members members(CallContext context) {
        return context.store().status().members();
    }

    private List<io.etcd.jetcd.api.Member> changed(Reply<Store.Members> outcome) {
        return Members.translate(EtcdErrors.done(outcome).value(), peerTls);
    }
}
