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
 * Where every call comes in and goes out: finds out who calls, hands them the store as they may use it, and has taken
 * down what became of it. Whether something is allowed is not decided here but in the store.
 */
public final class AuthInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final Store store;
    private final Callers callers;
    private final LeaderWatch leader;
    private final Audit audit;
    private final boolean hasStrangers;
    private final UnsentResponses unsent;

    AuthInterceptor(Store store, LeaderWatch leader, AuditTrail trail, EtcdConfig config, UnsentResponses unsent) {
        this.store = store;
        this.callers = new Callers(store.accounts());
        this.leader = leader;
        this.audit = new Audit(trail);
        this.hasStrangers = config.hasStrangers();
        this.unsent = unsent;
    }

    public LeaderWatch leader() {
        return leader;
    }

    UnsentResponses unsent() {
        return unsent;
    }

    /** Does the client want no service without a leader, and is there none? */
    public boolean refuses(Metadata headers) {
        return leader.refuses(headers);
    }

    /** Fails with {@link EtcdException} if the token is none; usually completed at once. */
    public CompletableFuture<CallContext> admit(ServerCall<?, ?> call, Metadata headers) {
        String from = Peer.address(call.getAttributes());
        return identify(call.getAttributes(), headers)
                .thenApply(reply -> context(EtcdErrors.done(reply).value(), from, headers));
    }

    CompletableFuture<Reply<Caller>> identify(Attributes connection, Metadata headers) {
        return callers.identify(token(headers), Peer.name(connection), unknown(Peer.address(connection)));
    }

    /** Whoever is on this machine may set up access control. */
    private Caller unknown(String from) {
        boolean isHere = !from.isEmpty() && new Address(from, 0).isLoopback();
        return hasStrangers && !isHere ? Caller.UNAUTHENTICATED : Caller.ANONYMOUS;
    }

    /**
     * As above, and this node knows all that had been granted by now. For what is checked against the state that the
     * node happens to have.
     */
    public CompletableFuture<CallContext> admitUpToDate(ServerCall<?, ?> call, Metadata headers) {
        return admit(call, headers)
                .thenCompose(context -> context.user().isEmpty()
                        ? CompletableFuture.completedFuture(context)
                        : context.store().accounts().rolesOf(context.user()).handle((_, _) -> context));
    }

    private CallContext context(Caller caller, String from, Metadata headers) {
        return new CallContext(caller, store.as(caller), from, headers.get(Staleness.MAX_AGE));
    }

    private static Optional<String> token(Metadata headers) {
        return Optional.ofNullable(headers.get(TOKEN))
                .or(() -> Optional.ofNullable(headers.get(AUTHORIZATION)).map(AdminRequest::token));
    }

    /**
     * Ends a call, after that was taken down: whoever has the answer finds it in the audit log.
     *
     * @param context none if nobody was let in
     */
    public void close(ServerCall<?, ?> call, Optional<CallContext> context, Optional<?> request, CallOutcome ending) {
        leave(call, context, request, ending.status());
        Metadata trailers = ending.trailers();
        context.flatMap(CallContext::age).ifPresent(age -> Staleness.tell(age, trailers));
        call.close(ending.status(), trailers);
    }

    /** @param context none if nobody was let in */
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
