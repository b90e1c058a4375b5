package meridian.server;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** An HTTP API of another system, such as Kubernetes or Prometheus, with its credentials. */
public record HttpEndpoint(URI url, Optional<Path> tokenFile, Optional<Path> authorities) {
    private static final Path SERVICE_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    /** Kubernetes' API server, from within a pod. */
    public static final HttpEndpoint IN_CLUSTER = new HttpEndpoint(
            URI.create("https://kubernetes.default.svc"),
            Optional.of(SERVICE_ACCOUNT.resolve("token")),
            Optional.of(SERVICE_ACCOUNT.resolve("ca.crt")));

    private static final Kind<URI> HTTP_URL =
            Kind.of("an HTTP or HTTPS URL without a query", "https://localhost", text -> {
                URI url = URI.create(text);
                if (!text.matches("https?://[^?#@]+") || url.getHost() == null) {
                    throw new IllegalArgumentException("not an HTTP URL");
                }
                return url;
            });

    public static HttpEndpoint read(Fields fields) {
        return new HttpEndpoint(
                fields.required("url", HTTP_URL, "The base URL."),
                fields.optional("token-file", Kinds.FILE, "A file with a bearer token. It is read for each request.")
                        .map(fields.folder()::resolve),
                fields.optional("authorities", Kinds.FILE, "PEM file with the trusted CAs, instead of the JDK's.")
                        .map(fields.folder()::resolve));
    }
}
