package meridian.edge.route;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.edge.request.Request;
import meridian.server.config.Kind;

/** Template variables available for every request. */
enum Variable {
    CLIENT,
    HOST,
    PATH,
    QUERY,
    METHOD,
    SCHEME,
    LISTENER,
    CERTIFICATE,
    REQUEST_ID;

    private static final String REQUEST_ID_HEADER = "x-request-id";

    /** Edits that set the id from itself could otherwise make it grow exponentially. */
    private static final int REQUEST_ID_LENGTH_MAX = 256;

    static Optional<Variable> named(String name) {
        return Arrays.stream(values())
                .filter(it -> Kind.written(it).equals(name))
                .findFirst();
    }

    static List<String> names() {
        return Arrays.stream(values()).map(Kind::written).toList();
    }

    String of(Request request, HttpHeaders headers) {
        return switch (this) {
            case CLIENT -> request.client().address().getAddress().getHostAddress();
            case HOST -> request.host();
            case PATH -> request.path();
            case QUERY -> request.target().query().orElse("");
            case METHOD -> request.method().name();
            case SCHEME -> request.client().secure() ? "https" : "http";
            case LISTENER -> request.listener();
            case CERTIFICATE -> request.client().certificate().orElse("");
            case REQUEST_ID -> {
                String id = headers.get(REQUEST_ID_HEADER, request.headers().get(REQUEST_ID_HEADER, ""));
                yield id.substring(0, Math.min(id.length(), REQUEST_ID_LENGTH_MAX));
            }
        };
    }
}
