package meridian.etcd;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.component.Callers;
import meridian.etcd.service.LeaderWatch;
import meridian.server.AdminRequest;
import meridian.store.Reply;
import meridian.store.Store;

/**
 * Intercepts every call: identifies the caller, provides the store bound to that caller, and audits the outcome.
 * Authorization happens in the store, not here.
 */
public final class AuthInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Store store;
    private final Callers callers;
    private final LeaderWatch leader;
    private final Audit audit;
    private final boolean allowsUnauthenticated;
    private final UnsentResponses unsent;

    AuthInterceptor(Store store, LeaderWatch leader, AuditTrail trail, EtcdConfig config, UnsentResponses unsent) {
        this.store = store;
        this.callers = new Callers(store.accounts());
        this.leader = leader;
        this.audit = new Audit(trail);
        this.allowsUnauthenticated = config.allowsUnauthenticated();
        this.unsent = unsent;
    }

    public LeaderWatch leader() {
        return leader;
    }

    UnsentResponses unsent() {
        return unsent;
    }

    /** Returns whether the client requires a leader and there is none. */
    public boolean refuses(Metadata headers) {
        return leader.refuses(headers);
    }

    /** Fails with {@link EtcdException} if the token is invalid; usually completes immediately. */
    public CompletableFuture<CallContext> admit(ServerCall<?, ?> call, Metadata headers) {
        return identify(call.getAttributes(), headers)
                .thenApply(reply -> context(EtcdErrors.done(reply).value(), call, headers));
    }

    public CompletableFuture<Reply<Caller>> identify(Attributes connection, Metadata headers) {
        return callers.identify(token(headers), Peer.name(connection), unknown(Peer.address(connection)));
    }

    /** Local clients may set up access control. */
    private Caller unknown(String from) {
        boolean isHere = !from.isEmpty() && new Address(from, 0).isLoopback();
        return allowsUnauthenticated && !isHere ? Caller.UNAUTHENTICATED : Caller.ANONYMOUS;
    }

    /**
     * Admits a call, and waits until this node has applied all earlier grants, so that its local state can authorize
     * the call.
     */
    public CompletableFuture<CallContext> admitUpToDate(ServerCall<?, ?> call, Metadata headers) {
        return admit(call, headers)
                .thenCompose(context -> context.user().isEmpty()
                        ? CompletableFuture.completedFuture(context)
                        : context.store().accounts().rolesOf(context.user()).handle((_, _) -> context));
    }

    private CallContext context(Caller caller, ServerCall<?, ?> call, Metadata headers) {
        String from = Peer.address(call.getAttributes());
        return new CallContext(caller, store.as(caller), from, call::isCancelled, headers.get(Staleness.MAX_AGE));
    }

    private static Optional<String> token(Metadata headers) {
        return Optional.ofNullable(headers.get(TOKEN))
                .or(() -> Optional.ofNullable(headers.get(AUTHORIZATION)).map(AdminRequest::token));
    }

    /**
     * Audits a call and then closes it, so that a client with the response finds it in the audit log.
     *
     * @param context empty if the call was not admitted
     */
    public void close(ServerCall<?, ?> call, Optional<CallContext> context, Optional<?> request, CallOutcome ending) {
        leave(call, context, request, ending.status());
        Metadata trailers = ending.trailers();
        context.flatMap(CallContext::age).ifPresent(age -> Staleness.report(age, trailers));
        call.close(ending.status(), trailers);
    }

    /** @param context empty if the call was not admitted */
    public void leave(ServerCall<?, ?> call, Optional<CallContext> context, Optional<?> request, Status status) {
        String method = call.getMethodDescriptor().getFullMethodName();
        Optional<Message> message = request.filter(Message.class::isInstance).map(Message.class::cast);
        if (audit.wants(method, message, status)) {
            String from = context.map(CallContext::from).orElseGet(() -> Peer.address(call.getAttributes()));
            String user = context.map(CallContext::user).orElse("");
            audit.record(user, from, method, message, status);
        }
    }
}
