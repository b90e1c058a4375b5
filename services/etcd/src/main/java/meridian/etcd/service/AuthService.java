package meridian.etcd.service;

import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthDisableResponse;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleAddResponse;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleDeleteResponse;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGetResponse;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionResponse;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleListResponse;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionResponse;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserAddResponse;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordResponse;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserDeleteResponse;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGetResponse;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleResponse;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleResponse;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServedMethod;
import meridian.etcd.Unary;
import meridian.store.Reply;

/** Users, roles and logins. */
public final class AuthService {
    private final Identity identity;

    public AuthService(Identity identity) {
        this.identity = identity;
    }

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(AuthGrpc.SERVICE_NAME);
        addSwitch(service, interceptor);
        addUsers(service, interceptor);
        addRoles(service, interceptor);
        return service.build();
    }

    private void addSwitch(ServerServiceDefinition.Builder service, AuthInterceptor interceptor) {
        service.addMethod(ServedMethod.of(AuthGrpc.getAuthEnableMethod(), new Unary<>(this::enable, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getAuthDisableMethod(), new Unary<>(this::disable, interceptor)))
                .addMethod(ServedMethod.of(AuthStatus.METHOD, new Unary<>(this::status, interceptor)))
                .addMethod(ServedMethod.of(
                        AuthGrpc.getAuthenticateMethod(), Unary.unauthenticated(this::authenticate, interceptor)));
    }

    private void addUsers(ServerServiceDefinition.Builder service, AuthInterceptor interceptor) {
        service.addMethod(ServedMethod.of(AuthGrpc.getUserAddMethod(), new Unary<>(this::addUser, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getUserGetMethod(), new Unary<>(this::getUser, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getUserListMethod(), new Unary<>(this::listUsers, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getUserDeleteMethod(), new Unary<>(this::deleteUser, interceptor)))
                .addMethod(ServedMethod.of(
                        AuthGrpc.getUserChangePasswordMethod(), new Unary<>(this::changePassword, interceptor)))
                .addMethod(
                        ServedMethod.of(AuthGrpc.getUserGrantRoleMethod(), new Unary<>(this::grantRole, interceptor)))
                .addMethod(ServedMethod.of(
                        AuthGrpc.getUserRevokeRoleMethod(), new Unary<>(this::revokeRole, interceptor)));
    }

    private void addRoles(ServerServiceDefinition.Builder service, AuthInterceptor interceptor) {
        service.addMethod(ServedMethod.of(AuthGrpc.getRoleAddMethod(), new Unary<>(this::addRole, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getRoleGetMethod(), new Unary<>(this::getRole, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getRoleListMethod(), new Unary<>(this::listRoles, interceptor)))
                .addMethod(ServedMethod.of(AuthGrpc.getRoleDeleteMethod(), new Unary<>(this::deleteRole, interceptor)))
                .addMethod(ServedMethod.of(
                        AuthGrpc.getRoleGrantPermissionMethod(), new Unary<>(this::grantPermission, interceptor)))
                .addMethod(ServedMethod.of(
                        AuthGrpc.getRoleRevokePermissionMethod(), new Unary<>(this::revokePermission, interceptor)));
    }

    private CompletableFuture<AuthEnableResponse> enable(CallContext context, AuthEnableRequest request) {
        return respond(
                context.store().accounts().enable(),
                header -> AuthEnableResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthDisableResponse> disable(CallContext context, AuthDisableRequest request) {
        return change(
                context,
                new AccessChange.Disable(),
                header -> AuthDisableResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthStatus> status(CallContext context, AuthStatus.Request request) {
        return context.store().accounts().status().thenApply(reply -> {
            var done = EtcdErrors.done(reply);
            return new AuthStatus(
                    identity.header(done.header()),
                    done.value().enabled(),
                    done.value().revision());
        });
    }

    private CompletableFuture<AuthenticateResponse> authenticate(CallContext context, AuthenticateRequest request) {
        return context.store()
                .accounts()
                .login(request.getName(), request.getPassword(), context.from())
                .thenApply(reply -> {
                    Reply.Done<String> done = EtcdErrors.done(reply);
                    return AuthenticateResponse.newBuilder()
                            .setHeader(identity.header(done.header()))
                            .setToken(done.value())
                            .build();
                });
    }

    private CompletableFuture<AuthUserAddResponse> addUser(CallContext context, AuthUserAddRequest request) {
        String password = LaterFields.isWithoutPassword(request) ? "" : request.getPassword();
        return respond(
                context.store().accounts().addUser(request.getName(), password),
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthUserGetResponse> getUser(CallContext context, AuthUserGetRequest request) {
        return context.store().accounts().rolesOf(request.getName()).thenApply(reply -> {
            var done = EtcdErrors.done(reply);
            return AuthUserGetResponse.newBuilder()
                    .setHeader(identity.header(done.header()))
                    .addAllRoles(done.value())
                    .build();
        });
    }

    private CompletableFuture<AuthUserListResponse> listUsers(CallContext context, AuthUserListRequest request) {
        return context.store().accounts().users().thenApply(reply -> {
            var done = EtcdErrors.done(reply);
            return AuthUserListResponse.newBuilder()
                    .setHeader(identity.header(done.header()))
                    .addAllUsers(done.value())
                    .build();
        });
    }

    private CompletableFuture<AuthUserDeleteResponse> deleteUser(CallContext context, AuthUserDeleteRequest request) {
        return change(
                context,
                new AccessChange.DeleteUser(request.getName()),
                header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthUserChangePasswordResponse> changePassword(
            CallContext context, AuthUserChangePasswordRequest request) {
        return respond(
                context.store().accounts().changePassword(request.getName(), request.getPassword()),
                header -> AuthUserChangePasswordResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthUserGrantRoleResponse> grantRole(
            CallContext context, AuthUserGrantRoleRequest request) {
        return change(
                context,
                new AccessChange.GrantRole(request.getUser(), request.getRole()),
                header ->
                        AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthUserRevokeRoleResponse> revokeRole(
            CallContext context, AuthUserRevokeRoleRequest request) {
        return change(
                context,
                new AccessChange.RevokeRole(request.getName(), request.getRole()),
                header -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthRoleAddResponse> addRole(CallContext context, AuthRoleAddRequest request) {
        return change(
                context,
                new AccessChange.AddRole(request.getName()),
                header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthRoleGetResponse> getRole(CallContext context, AuthRoleGetRequest request) {
        return context.store().accounts().permissionsOf(request.getRole()).thenApply(reply -> {
            var done = EtcdErrors.done(reply);
            return AuthRoleGetResponse.newBuilder()
                    .setHeader(identity.header(done.header()))
                    .addAllPerm(done.value().stream()
                            .filter(EtcdPermission::isKnown)
                            .map(EtcdPermission::of)
                            .toList())
                    .build();
        });
    }

    private CompletableFuture<AuthRoleListResponse> listRoles(CallContext context, AuthRoleListRequest request) {
        return context.store().accounts().roles().thenApply(reply -> {
            var done = EtcdErrors.done(reply);
            return AuthRoleListResponse.newBuilder()
                    .setHeader(identity.header(done.header()))
                    .addAllRoles(done.value())
                    .build();
        });
    }

    private CompletableFuture<AuthRoleDeleteResponse> deleteRole(CallContext context, AuthRoleDeleteRequest request) {
        return change(
                context,
                new AccessChange.DeleteRole(request.getRole()),
                header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
    }

    private CompletableFuture<AuthRoleGrantPermissionResponse> grantPermission(
            CallContext context, AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw EtcdErrors.because(EtcdErrors.PERMISSION_NOT_GIVEN);
        }
        return change(
                context,
                new AccessChange.GrantPermission(request.getName(), EtcdPermission.read(request.getPerm())),
                header -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<AuthRoleRevokePermissionResponse> revokePermission(
            CallContext context, AuthRoleRevokePermissionRequest request) {
        return change(
                context,
                new AccessChange.RevokePermission(
                        request.getRole(),
                        Permission.KEYS,
                        ByteStrings.toBytes(request.getKey()),
                        ByteStrings.toBytes(request.getRangeEnd())),
                header -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private <R> CompletableFuture<R> change(
            CallContext context, AccessChange change, Function<ResponseHeader, R> response) {
        return respond(context.store().accounts().change(change), response);
    }

    private <R> CompletableFuture<R> respond(
            CompletableFuture<Reply<Long>> changed, Function<ResponseHeader, R> response) {
        return changed.thenApply(outcome ->
                response.apply(identity.header(EtcdErrors.done(outcome).header())));
    }
}
