package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;

/** Collects the methods of one gRPC service. */
public final class ServiceBuilder {
    private final ServerServiceDefinition.Builder service;
    private final AuthInterceptor interceptor;

    public ServiceBuilder(String name, AuthInterceptor interceptor) {
        this.service = ServerServiceDefinition.builder(name);
        this.interceptor = interceptor;
    }

    public <Q, R> ServiceBuilder add(MethodDescriptor<Q, R> method, ServedMethod.Opening<Q, R> opening) {
        service.addMethod(ServedMethod.of(method, opening));
        return this;
    }

    public <Q, R> ServiceBuilder unary(MethodDescriptor<Q, R> method, Unary.Method<Q, R> handler) {
        return add(method, (call, headers) -> new Unary<>(handler, interceptor, call, headers).open(headers));
    }

    /** Adds a method that denies all callers except admins, before it validates their request. */
    public <Q, R> ServiceBuilder forAdmins(MethodDescriptor<Q, R> method, Unary.Method<Q, R> handler) {
        return unary(method, (context, request) -> context.asAdmin(() -> handler.call(context, request)));
    }

    /** Adds a method without authentication: clients log in again while they still send their expired token. */
    public <Q, R> ServiceBuilder unauthenticated(MethodDescriptor<Q, R> method, Unary.Method<Q, R> handler) {
        return add(method, (call, headers) -> new Unary<>(handler, interceptor, call, new Metadata()).open(headers));
    }

    public ServerServiceDefinition build() {
        return service.build();
    }
}
