package meridian.command;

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
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import meridian.protocol.CoordinationGrpc;

/**
 * A connection to one node of a cluster: its gRPC services, and its administration API.
 *
 * @param timeoutGiven whether the user has chosen the timeout, which then applies to slow requests too
 */
public record ClusterConnection(Channel channel, Duration timeout, boolean timeoutGiven, ApiClient api) {

    private static final String NOT_ENABLED = "etcdserver: authentication is not enabled";

    /** Creates a connection without TLS and without a login. */
    public ClusterConnection(Channel channel, Duration timeout) {
        this(channel, timeout, false, new ApiClient(channel.authority(), Optional.empty(), Optional.empty()));
    }

    public KVGrpc.KVBlockingStub keys() {
        return limited(KVGrpc.newBlockingStub(channel));
    }

    public AuthGrpc.AuthBlockingStub accounts() {
        return limited(AuthGrpc.newBlockingStub(channel));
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
        return new ClusterConnection(channel, shorter.compareTo(timeout) < 0 ? shorter : timeout, timeoutGiven, api);
    }

    /** Returns the same connection for requests that may take longer than usual. */
    public ClusterConnection waiting(Duration longer) {
        return new ClusterConnection(
                channel, !timeoutGiven && longer.compareTo(timeout) > 0 ? longer : timeout, timeoutGiven, api);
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
        return new ClusterConnection(with("token", token).channel, timeout, timeoutGiven, api.with(token));
    }

    /** Returns the same connection, with this header in each gRPC call. */
    public ClusterConnection with(String header, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        Channel known = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        return new ClusterConnection(known, timeout, timeoutGiven, api);
    }

    private <S extends AbstractStub<S>> S limited(S stub) {
        return stub.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
