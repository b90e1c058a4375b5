package meridian.etcd;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import meridian.base.Outcome;
import meridian.cluster.Residencies;
import meridian.spaces.Spaces;
import meridian.store.NotSupported;
import meridian.store.Store;

/** Routes each call to the services of its space: the one that its header names, or else that of its port. */
final class SpaceRouter {
    private static final Metadata.Key<String> SPACE =
            Metadata.Key.of("meridian-space", Metadata.ASCII_STRING_MARSHALLER);

    private final Map<String, Target> spaces = new ConcurrentHashMap<>();
    private final Predicate<String> exists;
    private final Optional<Residencies> residencies;

    private record Target(Store store, Map<String, ServerCallHandler<?, ?>> handlers) {}

    SpaceRouter(Optional<Residencies> residencies, Predicate<String> exists) {
        this.residencies = residencies;
        this.exists = exists;
    }

    void add(String space, Store store, List<ServerServiceDefinition> services) {
        Map<String, ServerCallHandler<?, ?>> handlers = new HashMap<>();
        services.forEach(service -> service.getMethods()
                .forEach(method ->
                        handlers.put(method.getMethodDescriptor().getFullMethodName(), method.getServerCallHandler())));
        spaces.put(space, new Target(store, handlers));
    }

    void remove(String space) {
        spaces.remove(space);
    }

    private static String space(Metadata headers, String spaceOfPort) {
        return Objects.requireNonNullElse(headers.get(SPACE), spaceOfPort);
    }

    /** Returns the store of a call's space. The result is empty for the default space. */
    Optional<Store> store(Metadata headers, String spaceOfPort) {
        return Optional.ofNullable(spaces.get(space(headers, spaceOfPort))).map(Target::store);
    }

    /** Wraps a service of the default space, so that calls for other spaces go to their services. */
    ServerServiceDefinition routed(ServerServiceDefinition service, String spaceOfPort) {
        return ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> usual) {
                String space = space(headers, spaceOfPort);
                return space.equals(Spaces.DEFAULT) ? usual.startCall(call, headers) : start(space, call, headers);
            }
        });
    }

    @SuppressWarnings("unchecked") // All spaces have the same methods.
    private <Q, R> ServerCall.Listener<Q> start(String space, ServerCall<Q, R> call, Metadata headers) {
        Target target = spaces.get(space);
        ServerCallHandler<?, ?> handler = target == null
                ? null
                : target.handlers.get(call.getMethodDescriptor().getFullMethodName());
        Optional<String> elsewhere = residencies.flatMap(all -> all.strictRefusal(Spaces.id(space)));
        if (elsewhere.isPresent()) {
            return refuse(call, Status.FAILED_PRECONDITION.withDescription("meridian: " + elsewhere.get()));
        }
        if (handler != null) {
            return ((ServerCallHandler<Q, R>) handler).startCall(call, headers);
        }
        return refuse(
                call,
                target == null
                        ? absent(space)
                        : EtcdErrors.of(
                                Outcome.Refusal.INVALID,
                                target.store.hasLog()
                                        ? NotSupported.inShards("leases, locks or elections")
                                        : NotSupported.inPaxos("watches, leases, locks or elections")));
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Status status) {
        CallOutcome refusal = CallOutcome.refused(status);
        call.close(refusal.status(), refusal.trailers());
        return new ServerCall.Listener<>() {};
    }

    /** Clients try another node on a no-leader error. */
    private Status absent(String space) {
        return exists.test(space)
                ? EtcdErrors.NO_LEADER
                : Status.FAILED_PRECONDITION.withDescription("meridian: there is no space " + space);
    }
}
