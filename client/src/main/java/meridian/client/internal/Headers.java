package meridian.client.internal;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/** Request headers. */
final class Headers {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** A node without a leader then fails the call, instead of waiting for one. */
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private Headers() {}

    static Metadata of(String token, boolean requireLeader) {
        Metadata headers = new Metadata();
        if (!token.equals(Login.NO_TOKEN)) {
            headers.put(TOKEN, token);
        }
        if (requireLeader) {
            headers.put(HAS_LEADER, "true");
        }
        return headers;
    }

    /** Adds a header to each call. */
    static ClientInterceptor attach(String name, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}
