package meridian.component;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Caller;
import meridian.server.Refusal;
import meridian.store.Accounts;
import meridian.store.Reply;

/** Identifies the caller for all protocols: each carries the token differently, but it is validated the same way. */
public record Callers(Accounts accounts) {
    public static final String NOT_CHECKED = "This node cannot check the credentials now.";

    /**
     * Refused if the token is invalid; usually completes immediately.
     *
     * @param certified the name in the client certificate, if any; a user's token takes precedence, the owner's secret does not
     * @param otherwise the caller to use without credentials
     */
    public CompletableFuture<Reply<Caller>> identify(
            Optional<String> token, Optional<String> certified, Caller otherwise) {
        Optional<Caller> byCertificate = certified.map(Caller.Certified::new);
        Caller known = byCertificate.orElse(otherwise);
        if (token.isPresent()) {
            return accounts.identify(token.get())
                    .thenApply(reply -> reply.map(caller -> caller.equals(Caller.ANONYMOUS)
                            ? known
                            : byCertificate
                                    .filter(_ -> caller.equals(Caller.OWNER))
                                    .orElse(caller)));
        }
        return CompletableFuture.completedFuture(new Reply.Done<>(known, Reply.Header.NONE));
    }

    /** Like {@link #identify}, with {@link Caller#UNAUTHENTICATED} for an invalid token. It fails with a {@link Refusal} if the token cannot be checked. */
    public CompletableFuture<Caller> authenticate(
            Optional<String> token, Optional<String> certified, Caller otherwise) {
        return identify(token, certified, otherwise)
                .thenApply(reply ->
                        decided(reply) instanceof Reply.Done<Caller> done ? done.value() : Caller.UNAUTHENTICATED);
    }

    /** Returns the reply if it accepts or refuses the credentials, and otherwise throws. */
    static <T> Reply<T> decided(Reply<T> reply) {
        if (reply instanceof Reply.NotApplied<T> || reply instanceof Reply.Unknown<T>) {
            throw new Refusal(UNAVAILABLE, NOT_CHECKED);
        }
        return reply;
    }
}
