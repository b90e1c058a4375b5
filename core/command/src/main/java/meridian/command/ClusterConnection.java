package meridian.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import meridian.protocol.AccessGrpc;
import meridian.protocol.CoordinationGrpc;
import meridian.protocol.OperationReport;
import meridian.protocol.OperationRequest;
import meridian.protocol.OperationsGrpc;
import meridian.protocol.RunRequest;
import meridian.protocol.SpacesGrpc;
import meridian.server.Json;

/** A connection to a cluster, with its gRPC service stubs. */
public record ClusterConnection(Channel channel, Duration timeout) {

    private static final String NOT_ENABLED = "etcdserver: authentication is not enabled";

    public KVGrpc.KVBlockingStub keys() {
        return limited(KVGrpc.newBlockingStub(channel));
    }

    public AuthGrpc.AuthBlockingStub accounts() {
        return limited(AuthGrpc.newBlockingStub(channel));
    }

    public AccessGrpc.AccessBlockingStub access() {
        return limited(AccessGrpc.newBlockingStub(channel));
    }

    public SpacesGrpc.SpacesBlockingStub spaces() {
        return limited(SpacesGrpc.newBlockingStub(channel));
    }

    /** Returns each member's status, and the detected problems. */
    public JsonNode inspect() {
        return report(limited(OperationsGrpc.newBlockingStub(channel))::inspect);
    }

    public JsonNode finishUpgrade() {
        return report(limited(OperationsGrpc.newBlockingStub(channel))::finishUpgrade);
    }

    /** Runs an operation that a component has registered on the nodes. */
    public JsonNode run(String operation, JsonNode request) {
        return report(_ -> limited(OperationsGrpc.newBlockingStub(channel))
                .run(RunRequest.newBuilder()
                        .setName(operation)
                        .setJson(request.toString())
                        .build()));
    }

    private static JsonNode report(Function<OperationRequest, OperationReport> call) {
        try {
            return Json.read(call.apply(OperationRequest.getDefaultInstance()).getJson());
        } catch (IOException e) {
            throw new Failure("The response is not JSON.", e);
        }
    }

    public ClusterGrpc.ClusterBlockingStub members() {
        return limited(ClusterGrpc.newBlockingStub(channel));
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return limited(MaintenanceGrpc.newBlockingStub(channel));
    }

    /** Returns a stub for calls whose duration depends on the size of the data. */
    public MaintenanceGrpc.MaintenanceBlockingStub maintenanceWithoutDeadline() {
        return MaintenanceGrpc.newBlockingStub(channel);
    }

    public LeaseGrpc.LeaseBlockingStub leases() {
        return limited(LeaseGrpc.newBlockingStub(channel));
    }

    public CoordinationGrpc.CoordinationBlockingStub coordination() {
        return limited(CoordinationGrpc.newBlockingStub(channel));
    }

    /** Returns a stub for calls that wait for a lock or a permit. */
    public CoordinationGrpc.CoordinationBlockingStub coordinationWithoutDeadline() {
        return CoordinationGrpc.newBlockingStub(channel);
    }

    /** Renews the lease once. Returns the remaining TTL in seconds, or 0 if the lease has expired. */
    public long renew(long lease) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        // Calls the streaming method as a unary one.
        return ClientCalls.blockingUnaryCall(
                        channel,
                        LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                                .setType(MethodDescriptor.MethodType.UNARY)
                                .build(),
                        options,
                        request)
                .getTTL();
    }

    public ClusterConnection within(Duration shorter) {
        return new ClusterConnection(channel, shorter.compareTo(timeout) < 0 ? shorter : timeout);
    }

    /** Returns a login token; none while access control is off. */
    public Optional<String> logIn(String user, String password) {
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        try {
            return Optional.of(accounts().authenticate(login).getToken());
        } catch (StatusRuntimeException e) {
            if (NOT_ENABLED.equals(e.getStatus().getDescription())) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the same connection, authenticated by token. */
    public ClusterConnection with(String token) {
        return with("token", token);
    }

    /** Returns the same connection, with this header in each call. */
    public ClusterConnection with(String header, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        Channel known = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        return new ClusterConnection(known, timeout);
    }

    private <S extends AbstractStub<S>> S limited(S stub) {
        return stub.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
