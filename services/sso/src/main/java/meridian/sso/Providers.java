package meridian.sso;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.Denials;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.server.Refusal;

/** Stores the providers' settings, and keeps a {@link Provider} for each on this node. */
final class Providers implements Resource<ProviderSpec, ProviderKind.Status>, AutoCloseable {
    static final String PREFIX = "provider/";

    private static final int PROVIDERS_MAX = 100;

    private final NodeContext node;
    private final SsoConfig config;
    private final Map<String, Provider> open = new ConcurrentSkipListMap<>();

    Providers(NodeContext node, SsoConfig config) {
        this.node = node;
        this.config = config;
    }

    private JsonRow<ProviderSpec> row(String name) {
        return new JsonRow<>(node.state(), PREFIX + name, ProviderSpec.class);
    }

    /** Returns the providers with the settings that this node has applied. */
    synchronized List<Provider> all() {
        Map<String, ProviderSpec> stored = row("").below();
        for (Provider provider : known()) {
            if (!provider.spec().equals(stored.get(provider.name()))) {
                open.remove(provider.name());
                provider.close();
            }
        }
        stored.forEach(
                (name, spec) -> open.computeIfAbsent(name, _ -> new Provider(name, spec, config, node.environment())));
        return known();
    }

    /** Returns the last result of {@link #all}, without blocking. */
    List<Provider> known() {
        return List.copyOf(open.values());
    }

    List<String> namesForPeople() {
        return all().stream()
                .filter(each -> each.spec().servesPeople())
                .map(Provider::name)
                .toList();
    }

    Provider forPeople(String name) {
        return all().stream()
                .filter(each -> each.name().equals(name) && each.spec().servesPeople())
                .findFirst()
                .orElseThrow(() -> Failures.denied("There is no identity provider \"" + name + "\" for people."));
    }

    Optional<String> problem(Provider provider) {
        return provider.error().or(() -> missingRole(provider.spec()));
    }

    private Optional<String> missingRole(ProviderSpec spec) {
        return spec.roles()
                .filter(role -> !node.access().state().isGrantable(role))
                .findFirst()
                .map(role -> "A rule gives the role \"" + role + "\", which does not exist.");
    }

    @Override
    public ProviderKind kind() {
        return ProviderKind.KIND;
    }

    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        return use.isRead() ? Denials.ofRoot(user) : Denials.ofOwner(user, "changing identity providers");
    }

    @Override
    public Collection<String> names() {
        return row("").below().keySet();
    }

    @Override
    public Optional<ProviderSpec> find(String name) {
        return row(name).get().map(spec -> spec.withSecret(""));
    }

    @Override
    public ProviderKind.Status status(Request request, String name) {
        return new ProviderKind.Status(
                Optional.ofNullable(open.get(name)).flatMap(this::problem).orElse(""));
    }

    @Override
    public Optional<Quota> quota() {
        return Optional.of(new Quota("the limit of identity providers", PROVIDERS_MAX, names().size()));
    }

    @Override
    public void check(Request request, Change<ProviderSpec> change) {
        ProviderSpec wanted = change.wanted();
        missingRole(wanted).ifPresent(problem -> {
            throw new Refusal(REFUSED, problem);
        });
        row("").below()
                .forEach(
                        (name, other) -> Refusal.unless(
                                name.equals(change.name())
                                        || wanted.audience().isEmpty()
                                        || !other.issuer().equals(wanted.issuer())
                                        || !other.audience().equals(wanted.audience()),
                                REFUSED,
                                "Provider " + name
                                        + " has the same issuer and audience: add the rules there, or choose another audience."));
        // The rules must stay changeable while the provider is down.
        if (change.current()
                .filter(old ->
                        old.jwks().equals(wanted.jwks()) && old.authorities().equals(wanted.authorities()))
                .isEmpty()) {
            try (Provider probe = new Provider(change.name(), wanted, config, node.environment())) {
                probe.refresh();
                probe.error().ifPresent(error -> {
                    throw new Refusal(REFUSED, "Failed to get the keys of " + wanted.issuer() + ": " + error);
                });
            }
        }
    }

    @Override
    public void apply(Request request, Change<ProviderSpec> change) {
        JsonRow<ProviderSpec> row = row(change.name());
        ProviderSpec wanted = change.wanted();
        node.state()
                .update(txn -> row.put(
                        txn,
                        row.get(txn)
                                .filter(old -> wanted.clientSecret().isEmpty()
                                        && old.clientId().equals(wanted.clientId()))
                                .map(old -> wanted.withSecret(old.clientSecret()))
                                .orElse(wanted)));
    }

    /** The users go last, so that no login can create another. If this fails halfway, {@link Renewals} still revokes their tokens. */
    @Override
    public void delete(Request request, String name) {
        node.state().update(row(name)::delete);
        node.state().catchUp();
        new ExternalUsers(node, config).deleteAll(name);
    }

    @Override
    public void close() {
        open.values().forEach(Provider::close);
    }
}
