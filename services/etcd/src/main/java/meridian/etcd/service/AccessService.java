package meridian.etcd.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.component.ResourceKinds;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.protocol.AccessGrpc;
import meridian.protocol.CreateTokenRequest;
import meridian.protocol.CreateTokenResponse;
import meridian.protocol.GrantPermissionRequest;
import meridian.protocol.GrantPermissionResponse;
import meridian.protocol.ListPermissionsRequest;
import meridian.protocol.ListPermissionsResponse;
import meridian.protocol.ListTokensRequest;
import meridian.protocol.ListTokensResponse;
import meridian.protocol.Resource;
import meridian.protocol.ResourcePermission;
import meridian.protocol.RevokePermissionRequest;
import meridian.protocol.RevokePermissionResponse;
import meridian.protocol.RevokeTokenRequest;
import meridian.protocol.RevokeTokenResponse;
import meridian.protocol.Token;

/**
 * Meridian's access extensions: API tokens, and permissions on resources other than keys.
 *
 * @param kinds empty if every kind is accepted
 */
public record AccessService(Optional<ResourceKinds> kinds) {
    private static final long SECONDS_MAX = Duration.ofDays(36_525).toSeconds();
    private static final Status BAD_TIME = Status.INVALID_ARGUMENT.withDescription(
            "meridian: a token's lifetime must be 0, for no expiry, or up to " + SECONDS_MAX + " seconds");

    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(AccessGrpc.SERVICE_NAME, interceptor)
                .unary(AccessGrpc.getCreateTokenMethod(), this::create)
                .unary(AccessGrpc.getListTokensMethod(), this::list)
                .unary(AccessGrpc.getRevokeTokenMethod(), this::revoke)
                .unary(AccessGrpc.getGrantPermissionMethod(), this::grant)
                .unary(AccessGrpc.getRevokePermissionMethod(), this::revokePermission)
                .unary(AccessGrpc.getListPermissionsMethod(), this::permissions)
                .build();
    }

    private CompletableFuture<CreateTokenResponse> create(CallContext context, CreateTokenRequest request) {
        if (request.getTtlSeconds() < 0 || request.getTtlSeconds() > SECONDS_MAX) {
            throw EtcdErrors.because(BAD_TIME);
        }
        return context.store()
                .accounts()
                .createToken(request.getUser(), request.getTitle(), Duration.ofSeconds(request.getTtlSeconds()))
                .thenApply(outcome -> {
                    ApiToken.Issued issued = EtcdErrors.done(outcome).value();
                    return CreateTokenResponse.newBuilder()
                            .setToken(translate(issued.token()))
                            .setSecret(issued.secret())
                            .build();
                });
    }

    private CompletableFuture<ListTokensResponse> list(CallContext context, ListTokensRequest request) {
        return context.store().accounts().tokens(request.getUser()).thenApply(reply -> {
            ListTokensResponse.Builder response = ListTokensResponse.newBuilder();
            EtcdErrors.done(reply).value().forEach(token -> response.addTokens(translate(token)));
            return response.build();
        });
    }

    private CompletableFuture<RevokeTokenResponse> revoke(CallContext context, RevokeTokenRequest request) {
        return change(context, new AccessChange.RevokeToken(request.getId()))
                .thenApply(_ -> RevokeTokenResponse.getDefaultInstance());
    }

    private CompletableFuture<GrantPermissionResponse> grant(CallContext context, GrantPermissionRequest request) {
        Resource resource = request.getPermission().getResource();
        if (kinds.isPresent() && !kinds.get().contains(resource.getKind())) {
            throw EtcdErrors.because(Status.INVALID_ARGUMENT.withDescription(
                    "meridian: unknown resource kind; the kinds are " + kinds.get()));
        }
        Permission.Action action =
                switch (request.getPermission().getAction()) {
                    case READ -> Permission.Action.READ;
                    case WRITE -> Permission.Action.WRITE;
                    case READ_WRITE -> Permission.Action.READ_WRITE;
                    case ADMIN -> Permission.Action.ADMIN;
                    case UNRECOGNIZED -> throw EtcdErrors.because(EtcdErrors.PERMISSION_NOT_GIVEN);
                };
        return change(context, new AccessChange.GrantPermission(request.getRole(), permission(action, resource)))
                .thenApply(_ -> GrantPermissionResponse.getDefaultInstance());
    }

    private static CompletableFuture<?> change(CallContext context, AccessChange change) {
        return context.store().accounts().change(change).thenApply(EtcdErrors::done);
    }

    private static Permission permission(Permission.Action action, Resource resource) {
        Bytes name = ByteStrings.toBytes(resource.getName());
        return resource.getPrefix()
                ? Permission.below(resource.getKind(), action, name)
                : Permission.on(resource.getKind(), action, name);
    }

    private CompletableFuture<RevokePermissionResponse> revokePermission(
            CallContext context, RevokePermissionRequest request) {
        Permission names = permission(Permission.Action.READ, request.getResource());
        return change(
                        context,
                        new AccessChange.RevokePermission(request.getRole(), names.kind(), names.name(), names.end()))
                .thenApply(_ -> RevokePermissionResponse.getDefaultInstance());
    }

    private CompletableFuture<ListPermissionsResponse> permissions(
            CallContext context, ListPermissionsRequest request) {
        return context.store().accounts().permissionsOf(request.getRole()).thenApply(reply -> {
            ListPermissionsResponse.Builder response = ListPermissionsResponse.newBuilder();
            EtcdErrors.done(reply).value().stream()
                    .filter(permission -> !EtcdPermission.isKnown(permission))
                    .forEach(permission -> response.addPermissions(translate(permission)));
            return response.build();
        });
    }

    private static ResourcePermission translate(Permission permission) {
        return ResourcePermission.newBuilder()
                .setAction(
                        switch (permission.action()) {
                            case READ -> ResourcePermission.Action.READ;
                            case WRITE -> ResourcePermission.Action.WRITE;
                            case READ_WRITE -> ResourcePermission.Action.READ_WRITE;
                            case ADMIN -> ResourcePermission.Action.ADMIN;
                        })
                .setResource(Resource.newBuilder()
                        .setKind(permission.kind())
                        .setName(ByteStrings.of(permission.isForAll() ? Bytes.EMPTY : permission.name()))
                        .setPrefix(permission.isForAll() || permission.isPrefix()))
                .build();
    }

    private static Token translate(ApiToken token) {
        return Token.newBuilder()
                .setId(token.id())
                .setUser(token.user())
                .setTitle(token.title())
                .setCreatedMillis(token.createdMillis())
                .setEndsMillis(token.expiresMillis())
                .build();
    }
}
