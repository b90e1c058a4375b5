package meridian.edge.guard;

import java.util.Optional;
import meridian.edge.request.Reply;

/**
 * The result of verifying a password or a token.
 *
 * @param refusal the reply, or empty if it is valid
 * @param until how long it may be cached, by the ticker
 */
record Verdict(Optional<Reply> refusal, long until) {
    static Verdict right(long until) {
        return new Verdict(Optional.empty(), until);
    }

    static Verdict wrong(Reply refusal) {
        return new Verdict(Optional.of(refusal), 0);
    }
}
