package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import org.jspecify.annotations.Nullable;

/** An authentication scheme. */
interface Login extends AutoCloseable {
    /** The scheme name in the Authorization header. */
    String scheme();

    /** The challenge for an unauthenticated client (RFC 9110, 11.6.1). */
    String challenge();

    /** Null if the credentials are cached as valid. */
    @Nullable
    CompletionStage<Optional<Reply>> request(Request request, String credentials);

    /** Headers that only the gateway may send. */
    List<String> ownHeaders();

    /** Whether the origin gets the credentials. */
    boolean forward();

    /** Passes the identity of these verified credentials to the origin. */
    void introduce(String credentials, HttpHeaders toOrigin);

    @Override
    void close();

    static Reply unauthorized(String challenge, String text) {
        return Reply.of(HttpResponseStatus.UNAUTHORIZED, text).with(HttpHeaderNames.WWW_AUTHENTICATE, challenge);
    }
}
