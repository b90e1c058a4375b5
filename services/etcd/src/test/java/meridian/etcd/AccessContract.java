package meridian.etcd;

import static meridian.etcd.Messages.begin;
import static meridian.etcd.Messages.bytes;
import static meridian.etcd.Messages.delete;
import static meridian.etcd.Messages.exists;
import static meridian.etcd.Messages.get;
import static meridian.etcd.Messages.put;
import static meridian.etcd.Messages.step;
import static meridian.etcd.Messages.then;
import static meridian.etcd.Messages.watch;

import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmType;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.DefragmentResponse;
import io.etcd.jetcd.api.HashKVRequest;
import io.etcd.jetcd.api.HashRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberPromoteRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberUpdateRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.List;

/**
 * A request for every served method: one that a user without permissions is denied, or any request if the method is
 * open to such a user.
 *
 * @param title the method, and the request if there are several for it
 * @param open whether every authenticated user is allowed
 */
record AccessContract(String title, String method, boolean open, Request request) {
    /** A key that only root may access, attached to the lease {@link #LEASE}. */
    static final String KEY = "secret";

    static final long LEASE = 4711;

    /** May use the keys that begin with their name. */
    static final String USER = "anna";

    /** Sends the request; a denial is thrown. */
    interface Request {
        void send(Channel channel);
    }

    @Override
    public String toString() {
        return title;
    }

    static List<AccessContract> all() {
        List<AccessContract> all = new ArrayList<>();
        all.addAll(ofKeys());
        all.addAll(ofLeases());
        all.addAll(RecipeContracts.all());
        all.addAll(ofCluster());
        all.addAll(ofMaintenance());
        all.addAll(ofUsers());
        all.addAll(ofRoles());

        return all;
    }

    static <Q, R> AccessContract closed(String detail, MethodDescriptor<Q, R> method, Q request) {
        return of(detail, method, request, false);
    }

    private static <Q, R> AccessContract open(String detail, MethodDescriptor<Q, R> method, Q request) {
        return of(detail, method, request, true);
    }

    /** Consumes all responses; a stream has many. */
    private static <Q, R> AccessContract of(String detail, MethodDescriptor<Q, R> method, Q request, boolean open) {
        String name = method.getFullMethodName();
        String title = name.substring(name.indexOf('.') + 1) + (detail.isEmpty() ? "" : ": " + detail);
        return new AccessContract(title, name, open, channel -> {
            if (method.getType() == MethodDescriptor.MethodType.UNARY) {
                ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
            } else {
                ClientCalls.blockingServerStreamingCall(channel, method, CallOptions.DEFAULT, request)
                        .forEachRemaining(_ -> {});
            }
        });
    }

    private static List<AccessContract> ofKeys() {
        return List.of(
                closed("", KVGrpc.getRangeMethod(), get(KEY)),
                closed(
                        "without asking the leader",
                        KVGrpc.getRangeMethod(),
                        get(KEY).toBuilder().setSerializable(true).build()),
                closed("", KVGrpc.getPutMethod(), put(KEY, "forged")),
                closed("", KVGrpc.getDeleteRangeMethod(), delete(KEY)),
                closed("a put", KVGrpc.getTxnMethod(), then(step(put(KEY, "forged")))),
                closed("a read", KVGrpc.getTxnMethod(), then(step(get(KEY)))),
                closed(
                        "a put in the branch that is not taken",
                        KVGrpc.getTxnMethod(),
                        then().toBuilder().addFailure(step(put(KEY, "forged"))).build()),
                closed("a nested put", KVGrpc.getTxnMethod(), then(step(then(step(put(KEY, "forged")))))),
                closed(
                        "a comparison",
                        KVGrpc.getTxnMethod(),
                        then().toBuilder().addCompare(exists(KEY)).build()),
                closed(
                        "",
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder().setRevision(2).build()),
                new AccessContract(
                        "Watch/Watch",
                        WatchGrpc.getWatchMethod().getFullMethodName(),
                        false,
                        AccessContract::watchKey));
    }

    /** A watch is denied through a response, which is converted to the client's exception. */
    private static void watchKey(Channel channel) {
        try (WatchClient client = WatchClient.of(channel)) {
            client.send(begin(watch(KEY)));
            WatchResponse response = client.nextOrEnd();
            if (response.getCanceled()) {
                throw refusal(response.getCancelReason());
            }
        }
    }

    private static StatusRuntimeException refusal(String reason) {
        String text = reason.substring(reason.indexOf("desc = ") + "desc = ".length());
        String code = reason.substring("rpc error: code = ".length(), reason.indexOf(" desc"));
        for (Status.Code candidate : Status.Code.values()) {
            if (candidate.name().replace("_", "").equalsIgnoreCase(code)) {
                return candidate.toStatus().withDescription(text).asRuntimeException();
            }
        }
        throw new AssertionError("no code in '" + reason + "'");
    }

    private static List<AccessContract> ofLeases() {
        LeaseTimeToLiveRequest timeToLive =
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).build();
        return List.of(
                open(
                        "",
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(60).build()),
                closed(
                        "of others' keys",
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(LEASE).build()),
                closed(
                        "of others' keys",
                        KVGrpc.getPutMethod(),
                        put(USER, "v").toBuilder().setLease(LEASE).build()),
                open("without keys", LeaseGrpc.getLeaseTimeToLiveMethod(), timeToLive),
                closed(
                        "with keys",
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        timeToLive.toBuilder().setKeys(true).build()),
                open("", later("Lease/LeaseLeases"), DefragmentRequest.getDefaultInstance()),
                new AccessContract(
                        "Lease/LeaseKeepAlive",
                        LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName(),
                        true,
                        channel -> ClientCalls.blockingServerStreamingCall(
                                        channel,
                                        LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                                                .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                                                .build(),
                                        CallOptions.DEFAULT,
                                        LeaseKeepAliveRequest.newBuilder()
                                                .setID(LEASE)
                                                .build())
                                .forEachRemaining(_ -> {})));
    }

    private static List<AccessContract> ofCluster() {
        return List.of(
                open("", ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
                closed(
                        "",
                        ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder()
                                .addPeerURLs("http://127.0.0.1:1")
                                .build()),
                closed(
                        "",
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(1).build()),
                closed(
                        "",
                        ClusterGrpc.getMemberUpdateMethod(),
                        MemberUpdateRequest.newBuilder().setID(1).build()),
                closed(
                        "",
                        ClusterGrpc.getMemberPromoteMethod(),
                        MemberPromoteRequest.newBuilder().setID(1).build()));
    }

    private static List<AccessContract> ofMaintenance() {
        return List.of(
                open("which there are", MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()),
                closed(
                        "a new one",
                        MaintenanceGrpc.getAlarmMethod(),
                        AlarmRequest.newBuilder()
                                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                                .setAlarm(AlarmType.NOSPACE)
                                .build()),
                open("", MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
                closed("", MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance()),
                closed("", MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()),
                closed("", MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()),
                closed("", MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()),
                closed(
                        "",
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        MoveLeaderRequest.newBuilder().setTargetID(1).build()));
    }

    private static List<AccessContract> ofUsers() {
        return List.of(
                closed("", AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()),
                closed("", AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance()),
                closed("", later("Auth/AuthStatus"), DefragmentRequest.getDefaultInstance()),
                closed(
                        "",
                        AuthGrpc.getUserAddMethod(),
                        AuthUserAddRequest.newBuilder()
                                .setName("eve")
                                .setPassword("eve")
                                .build()),
                open(
                        "themselves",
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName(USER).build()),
                closed(
                        "others",
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName("root").build()),
                closed("", AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()),
                closed(
                        "",
                        AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName(USER).build()),
                closed(
                        "",
                        AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName("root")
                                .setPassword("eve")
                                .build()),
                closed(
                        "",
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(USER)
                                .setRole("root")
                                .build()),
                closed(
                        "",
                        AuthGrpc.getUserRevokeRoleMethod(),
                        AuthUserRevokeRoleRequest.newBuilder()
                                .setName("root")
                                .setRole("root")
                                .build()));
    }

    private static List<AccessContract> ofRoles() {
        Permission all = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes("\0"))
                .setRangeEnd(bytes("\0"))
                .build();
        return List.of(
                closed(
                        "",
                        AuthGrpc.getRoleAddMethod(),
                        AuthRoleAddRequest.newBuilder().setName("eve").build()),
                closed(
                        "of others",
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole("keeper").build()),
                closed("", AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance()),
                closed(
                        "",
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole("keeper").build()),
                closed(
                        "",
                        AuthGrpc.getRoleGrantPermissionMethod(),
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName("keeper")
                                .setPerm(all)
                                .build()),
                closed(
                        "",
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole("keeper")
                                .setKey(bytes(KEY))
                                .build()));
    }

    /** A method that is newer than the stubs; it gets an empty request, and its response is ignored. */
    private static MethodDescriptor<DefragmentRequest, DefragmentResponse> later(String name) {
        return MethodDescriptor.<DefragmentRequest, DefragmentResponse>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .setRequestMarshaller(ProtoUtils.marshaller(DefragmentRequest.getDefaultInstance()))
                .setResponseMarshaller(ProtoUtils.marshaller(DefragmentResponse.getDefaultInstance()))
                .build();
    }
}
