package meridian.sso;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.Optional;
import java.util.Set;
import meridian.api.Declaration;
import meridian.api.ResourceKind;
import meridian.paxos.Content;
import meridian.server.config.Fields;

/** Identity providers as resources of the administration API. They are no part of application files. */
public final class ProviderKind extends ResourceKind<ProviderSpec, ProviderKind.Status> {
    public static final ProviderKind KIND = new ProviderKind();

    public record Status(
            @JsonPropertyDescription("What fails on this node; empty if nothing does.")
            String problem) {}

    private ProviderKind() {
        super("providers", "provider", "", Status.class);
    }

    @Override
    public Content content() {
        return Content.STATELESS;
    }

    @Override
    protected ProviderSpec read(Fields fields, Declaration declaration) {
        return ProviderSpec.read(fields, declaration);
    }

    @Override
    public Optional<String> nameProblem(String name) {
        return Optional.of("a name has up to 20 lowercase letters, digits and dashes")
                .filter(_ -> !name.matches("[a-z0-9][a-z0-9-]{0,19}"));
    }

    /** Another issuer would receive the client's secret and the refresh tokens. */
    @Override
    public Set<String> immutableKeys() {
        return Set.of("issuer");
    }

    @Override
    public Set<String> secretKeys() {
        return Set.of(ProviderSpec.SECRET);
    }
}
