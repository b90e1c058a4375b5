package meridian.etcd.service;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import meridian.component.Operations;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.CallContext;
import meridian.etcd.EtcdErrors;
import meridian.etcd.ServedMethod;
import meridian.etcd.Unary;
import meridian.protocol.OperationReport;
import meridian.protocol.OperationsGrpc;

/** Status, backups and upgrades. */
public record OperationsService(Operations operations) {
    public ServerServiceDefinition definition(AuthInterceptor interceptor) {
        return ServerServiceDefinition.builder(OperationsGrpc.SERVICE_NAME)
                .addMethod(ServedMethod.of(
                        OperationsGrpc.getInspectMethod(), new Unary<>((context, _) -> inspect(context), interceptor)))
                .addMethod(ServedMethod.of(
                        OperationsGrpc.getBackUpMethod(),
                        Unary.forAdmins((_, _) -> run(Operations.BACK_UP, "{}"), interceptor)))
                .addMethod(ServedMethod.of(
                        OperationsGrpc.getFinishUpgradeMethod(),
                        Unary.forAdmins((_, _) -> run(Operations.FINISH_UPGRADE, "{}"), interceptor)))
                .addMethod(ServedMethod.of(
                        OperationsGrpc.getRunMethod(),
                        Unary.forAdmins((_, request) -> run(request.getName(), request.getJson()), interceptor)))
                .build();
    }

    private CompletableFuture<OperationReport> inspect(CallContext context) {
        // Throws for an unauthenticated client.
        context.store().group();
        return run(Operations.INSPECT, "{}");
    }

    private CompletableFuture<OperationReport> run(String name, String request) {
        return operations.run(name, request).handle((json, failure) -> {
            if (failure != null) {
                throw EtcdErrors.because(Status.FAILED_PRECONDITION.withDescription(failure.getMessage()));
            }
            return OperationReport.newBuilder().setJson(json).build();
        });
    }
}
