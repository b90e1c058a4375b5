package meridian.component;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.base.Bytes;

/** Request-reply on NATS subjects, for other components. It checks no permissions. */
public interface Subjects {
    /** The headers in which NATS services report an error. */
    String ERROR = "Nats-Service-Error";

    String ERROR_CODE = "Nats-Service-Error-Code";

    /**
     * Sends a request to a subject, without blocking. The caller must cancel the result when it stops waiting.
     *
     * @return the first reply, or empty if nobody subscribes; {@link IllegalArgumentException} for an invalid request
     */
    CompletableFuture<Optional<Response>> request(String subject, List<Header> headers, Bytes body);

    record Response(List<Header> headers, Bytes body) {}
}
