package meridian.etcd.service;

import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;
import meridian.base.Outcome;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServedMethod;
import meridian.etcd.Unary;
import meridian.protocol.SpaceChanged;
import meridian.protocol.SpacesGrpc;
import meridian.protocol.SurveyResponse;
import meridian.spaces.Spaces;
import meridian.store.Reply;

/** Creates, shows and deletes spaces. */
public record SpacesService(Spaces spaces) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return ServerServiceDefinition.builder(SpacesGrpc.SERVICE_NAME)
                .addMethod(ServedMethod.of(
                        SpacesGrpc.getCreateSpaceMethod(),
                        Unary.forAdmins(
                                (_, request) -> {
                                    requireOfClients(request.getName());
                                    return changed(spaces.create(request));
                                },
                                interceptor)))
                .addMethod(ServedMethod.of(
                        SpacesGrpc.getDeleteSpaceMethod(),
                        Unary.forAdmins(
                                (_, request) -> {
                                    requireOfClients(request.getName());
                                    return changed(spaces.delete(request.getName()));
                                },
                                interceptor)))
                .addMethod(ServedMethod.of(
                        SpacesGrpc.getSetHomeMethod(),
                        Unary.forAdmins(
                                (_, request) -> changed(
                                        request.getKey().isEmpty()
                                                ? spaces.setHome(request.getName(), request.getHome())
                                                : spaces.setHome(
                                                        request.getName(),
                                                        ByteStrings.toBytes(request.getKey()),
                                                        request.getHome())),
                                interceptor)))
                .addMethod(ServedMethod.of(
                        SpacesGrpc.getSetReadLeasesMethod(),
                        Unary.forAdmins(
                                (_, request) -> {
                                    requireOfClients(request.getName());
                                    return changed(spaces.setReadLeases(request.getName(), request.getEnabled()));
                                },
                                interceptor)))
                .addMethod(ServedMethod.of(
                        SpacesGrpc.getSplitShardMethod(),
                        Unary.forAdmins(
                                (_, request) ->
                                        changed(spaces.split(request.getName(), ByteStrings.toBytes(request.getKey()))),
                                interceptor)))
                .addMethod(ServedMethod.of(
                        SpacesGrpc.getSurveyMethod(), new Unary<>((context, _) -> survey(context), interceptor)))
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
