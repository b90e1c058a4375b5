package meridian.etcd.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import meridian.component.Operations;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServiceBuilder;
import meridian.protocol.OperationReport;
import meridian.protocol.OperationsGrpc;

/** Status, upgrades and the components' operations. */
public record OperationsService(Operations operations) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return new ServiceBuilder(OperationsGrpc.SERVICE_NAME, interceptor)
                .unary(OperationsGrpc.getInspectMethod(), (context, _) -> runForUser(context, Operations.INSPECT, "{}"))
                .forAdmins(
                        OperationsGrpc.getFinishUpgradeMethod(),
                        (context, _) -> run(context, Operations.FINISH_UPGRADE, "{}"))
                .unary(
                        OperationsGrpc.getRunMethod(),
                        (context, request) -> operations.isForUsers(request.getName())
                                ? runForUser(context, request.getName(), request.getJson())
                                : context.asAdmin(() -> run(context, request.getName(), request.getJson())))
                .build();
    }

    private CompletableFuture<OperationReport> runForUser(CallContext context, String name, String request) {
        // Throws for an unauthenticated client.
        context.store().group();
        return run(context, name, request);
    }

    private CompletableFuture<OperationReport> run(CallContext context, String name, String request) {
        return operations
                .run(new Operations.Client(context.caller(), context.from()), name, request)
                .handle((json, failure) -> {
                    if (failure != null) {
                        throw EtcdErrors.because(Status.FAILED_PRECONDITION.withDescription(failure.getMessage()));
                    }
                    return OperationReport.newBuilder().setJson(json).build();
                });
    }
}
