package meridian.etcd.service;

import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGetResponse;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleListResponse;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGetResponse;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.store.Accounts;
import meridian.store.Reply;

/** Users, roles and logins. */
public record AuthService(Identity identity) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        ServiceBuilder service = new ServiceBuilder(AuthGrpc.SERVICE_NAME, interceptor);
        addChanges(service);
        return service.unary(LaterFields.AUTH_STATUS, this::status)
                .unauthenticated(AuthGrpc.getAuthenticateMethod(), this::authenticate)
                .unary(AuthGrpc.getUserGetMethod(), this::getUser)
                .unary(AuthGrpc.getUserListMethod(), this::listUsers)
                .unary(AuthGrpc.getRoleGetMethod(), this::getRole)
                .unary(AuthGrpc.getRoleListMethod(), this::listRoles)
                .build();
    }

    private void addChanges(ServiceBuilder service) {
        change(service, AuthGrpc.getAuthEnableMethod(), (accounts, _) -> accounts.enable());
        change(service, AuthGrpc.getAuthDisableMethod(), (accounts, _) -> accounts.change(new AccessChange.Disable()));
        change(service, AuthGrpc.getUserAddMethod(), (accounts, request) -> {
            String password = LaterFields.isWithoutPassword(request) ? "" : request.getPassword();
            return accounts.addUser(request.getName(), password);
        });
        change(
                service,
                AuthGrpc.getUserDeleteMethod(),
                (accounts, request) -> accounts.change(new AccessChange.DeleteUser(request.getName())));
        change(
                service,
                AuthGrpc.getUserChangePasswordMethod(),
                (accounts, request) -> accounts.changePassword(request.getName(), request.getPassword()));
        change(
                service,
                AuthGrpc.getUserGrantRoleMethod(),
                (accounts, request) ->
                        accounts.change(new AccessChange.GrantRole(request.getUser(), request.getRole())));
        change(
                service,
                AuthGrpc.getUserRevokeRoleMethod(),
                (accounts, request) ->
                        accounts.change(new AccessChange.RevokeRole(request.getName(), request.getRole())));
        change(
                service,
                AuthGrpc.getRoleAddMethod(),
                (accounts, request) -> accounts.change(new AccessChange.AddRole(request.getName())));
        change(
                service,
                AuthGrpc.getRoleDeleteMethod(),
                (accounts, request) -> accounts.change(new AccessChange.DeleteRole(request.getRole())));
        change(service, AuthGrpc.getRoleGrantPermissionMethod(), (accounts, request) -> {
            if (!request.hasPerm()) {
                throw EtcdErrors.because(EtcdErrors.PERMISSION_NOT_GIVEN);
            }
            return accounts.change(
                    new AccessChange.GrantPermission(request.getName(), EtcdPermission.read(request.getPerm())));
        });
        change(
                service,
                AuthGrpc.getRoleRevokePermissionMethod(),
                (accounts, request) -> accounts.change(new AccessChange.RevokePermission(
                        request.getRole(),
                        Permission.KEYS,
                        ByteStrings.toBytes(request.getKey()),
                        ByteStrings.toBytes(request.getRangeEnd()))));
    }

    private CompletableFuture<Empty> status(CallContext context, Empty request) {
        return context.store()
                .accounts()
                .status()
                .thenApply(identity.responding(
                        (header, result) -> LaterFields.authStatus(header, result.enabled(), result.revision())));
    }

    private CompletableFuture<AuthenticateResponse> authenticate(CallContext context, AuthenticateRequest request) {
        return context.store()
                .accounts()
                .login(request.getName(), request.getPassword(), context.from())
                .thenApply(identity.responding((header, result) -> AuthenticateResponse.newBuilder()
                        .setHeader(header)
                        .setToken(result)
                        .build()));
    }

    private CompletableFuture<AuthUserGetResponse> getUser(CallContext context, AuthUserGetRequest request) {
        return context.store()
                .accounts()
                .rolesOf(request.getName())
                .thenApply(identity.responding((header, result) -> AuthUserGetResponse.newBuilder()
                        .setHeader(header)
                        .addAllRoles(result)
                        .build()));
    }

    private CompletableFuture<AuthUserListResponse> listUsers(CallContext context, AuthUserListRequest request) {
        return context.store()
                .accounts()
                .users()
                .thenApply(identity.responding((header, result) -> AuthUserListResponse.newBuilder()
                        .setHeader(header)
                        .addAllUsers(result)
                        .build()));
    }

    private CompletableFuture<AuthRoleGetResponse> getRole(CallContext context, AuthRoleGetRequest request) {
        return context.store()
                .accounts()
                .permissionsOf(request.getRole())
                .thenApply(identity.responding((header, result) -> AuthRoleGetResponse.newBuilder()
                        .setHeader(header)
                        .addAllPerm(result.stream()
                                .filter(EtcdPermission::isKnown)
                                .map(EtcdPermission::of)
                                .toList())
                        .build()));
    }

    private CompletableFuture<AuthRoleListResponse> listRoles(CallContext context, AuthRoleListRequest request) {
        return context.store()
                .accounts()
                .roles()
                .thenApply(identity.responding((header, result) -> AuthRoleListResponse.newBuilder()
                        .setHeader(header)
                        .addAllRoles(result)
                        .build()));
    }

    /** Adds a method whose response has nothing but a header. */
    private <Q, R> void change(
            ServiceBuilder service,
            MethodDescriptor<Q, R> method,
            BiFunction<Accounts, Q, CompletableFuture<Reply<Long>>> change) {
        service.unary(
                method,
                (context, request) -> change.apply(context.store().accounts(), request)
                        .thenApply(reply -> {
                            ResponseHeader header =
                                    identity.header(EtcdErrors.done(reply).header());
                            return method.parseResponse(LaterFields.response(header, UnknownFieldSet.newBuilder())
                                    .toByteString()
                                    .newInput());
                        }));
    }
}
