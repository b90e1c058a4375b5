package meridian.flow;

import java.net.URI;
import java.util.Optional;
import java.util.Set;
import meridian.api.Declaration;
import meridian.api.ResourceKind;
import meridian.api.ResourceKind.NoStatus;
import meridian.paxos.Content;
import meridian.pipeline.Connection;
import meridian.pipeline.Syntax;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The databases and HTTP APIs of pipelines and queries, as resources. Application files have no section for them, since they have secrets. */
public final class ConnectionKind extends ResourceKind<ConnectionKind.Spec, ResourceKind.NoStatus> {
    public static final ConnectionKind KIND = new ConnectionKind();

    /** @param secret empty unless a request sets it */
    public record Spec(String url, String header, String secret) {
        Connection connection() {
            return Refusal.unlessValid("connection", () -> new Connection(URI.create(url), secret, header));
        }

        @Override
        public String toString() {
            return url;
        }
    }

    private ConnectionKind() {
        super("connections", "connection", Permissions.CONNECTION, NoStatus.class);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    @Override
    protected Spec read(Fields fields, Declaration declaration) {
        return new Spec(
                fields.required(
                        "url", Kinds.TEXT, "A postgres, mysql, mariadb, http or https URL, without a password."),
                fields.optional("header", Kinds.TEXT, "The HTTP header whose value is the secret.")
                        .orElse(""),
                declaration.secret(fields, "secret", "The database user's password, or the value of the header."));
    }

    @Override
    public Set<String> secretKeys() {
        return Set.of("secret");
    }

    @Override
    public Optional<String> nameProblem(String name) {
        try {
            var _ = Syntax.NAME.parser().apply(name);
            return Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.of("expected " + Syntax.NAME.expects());
        }
    }
}
