package meridian.etcd.service;

import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import meridian.base.Outcome;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.protocol.SpaceChanged;
import meridian.protocol.SpacesGrpc;
import meridian.protocol.SurveyResponse;
import meridian.spaces.Spaces;
import meridian.store.Reply;

/** Creates, shows and deletes spaces. */
public record SpacesService(Spaces spaces) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(SpacesGrpc.SERVICE_NAME, interceptor)
                .forAdmins(SpacesGrpc.getCreateSpaceMethod(), (_, request) -> {
                    requireOfClients(request.getName());
                    return changed(spaces.create(request));
                })
                .forAdmins(SpacesGrpc.getDeleteSpaceMethod(), (_, request) -> {
                    requireOfClients(request.getName());
                    return changed(spaces.delete(request.getName()));
                })
                .forAdmins(
                        SpacesGrpc.getSetHomeMethod(),
                        (_, request) -> changed(
                                request.getKey().isEmpty()
                                        ? spaces.setHome(request.getName(), request.getHome())
                                        : spaces.setHome(
                                                request.getName(),
                                                ByteStrings.toBytes(request.getKey()),
                                                request.getHome())))
                .forAdmins(SpacesGrpc.getSetReadLeasesMethod(), (_, request) -> {
                    requireOfClients(request.getName());
                    return changed(spaces.setReadLeases(request.getName(), request.getEnabled()));
                })
                .forAdmins(
                        SpacesGrpc.getSplitShardMethod(),
                        (_, request) -> changed(spaces.split(request.getName(), ByteStrings.toBytes(request.getKey()))))
                .unary(SpacesGrpc.getSurveyMethod(), (context, _) -> survey(context))
                .build();
    }

    private CompletableFuture<SurveyResponse> survey(CallContext context) {
        // Throws for an unauthenticated client.
        context.store().group();
        return spaces.survey(context.caller());
    }

    private static CompletableFuture<SpaceChanged> changed(CompletableFuture<Reply<Boolean>> change) {
        return change.thenApply(EtcdErrors::done).thenApply(_ -> SpaceChanged.getDefaultInstance());
    }

    private static void requireOfClients(String name) {
        if (name.startsWith(Spaces.INTERNAL)) {
            throw EtcdErrors.because(EtcdErrors.of(
                    Outcome.Refusal.INVALID, "spaces that begin with " + Spaces.INTERNAL + " belong to the nodes"));
        }
    }
}
