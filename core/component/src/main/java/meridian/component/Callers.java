package meridian.component;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Caller;
import meridian.store.Accounts;
import meridian.store.Reply;

/** Finds out who calls, whatever protocol they speak: each has its own place for a token, which counts the same. */
public record Callers(Accounts accounts) {
    /**
     * Refused if the token is none; usually completed at once.
     *
     * @param certified the name in the certificate that was shown, if any; a token goes first
     * @param otherwise who it is that proves nothing
     */
    public CompletableFuture<Reply<Caller>> identify(
            Optional<String> token, Optional<String> certified, Caller otherwise) {
        if (token.isPresent()) {
            return accounts.identify(token.get())
                    .thenApply(reply -> reply.map(caller -> caller.equals(Caller.ANONYMOUS) ? otherwise : caller));
        }
        Caller known = certified.<Caller>map(Caller.Certified::new).orElse(otherwise);
        return CompletableFuture.completedFuture(new Reply.Done<>(known, Reply.Header.NONE));
    }
}
