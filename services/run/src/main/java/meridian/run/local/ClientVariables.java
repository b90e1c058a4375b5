package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.PasswordSource;
import meridian.command.Remote;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.NodeContext;
import meridian.component.NodeReport;
import meridian.run.Link;
import meridian.run.ProcessRuntime;
import meridian.run.ProcessTemplate;
import meridian.run.ReleaseInputs;
import meridian.server.Refusal;
import meridian.server.TlsFiles;

/**
 * What {@code meridian env} prints, for the instances on this node. Those of one user share a token, so that an instance can
 * restart while the node has no quorum.
 */
final class ClientVariables {

    /** The token of a node that is gone expires after this time. It is long, since a renewal needs a majority. */
    private static final Duration TOKEN_LIFETIME = Duration.ofDays(7);

    private static final Duration RENEWAL_INTERVAL = Duration.ofDays(1);

    private final NodeContext node;
    private final String title;
    private final Map<String, ApiToken.Issued> tokens = new HashMap<>();

    /** Has the ids of replaced tokens, which older processes use until the leader revokes them. */
    private final Set<String> retired = new HashSet<>();

    ClientVariables(NodeContext node) {
        this.node = node;
        this.title = ProcessRuntime.TOKEN_TITLE + node.cluster().self().node().name();
    }

    /**
     * @param files that the variables name, by their names in the instance's folder
     * @param caller whom the variables log in
     */
    record Result(Map<String, String> variables, Map<String, Bytes> files, Caller caller) {
        static final Result NONE = new Result(Map.of(), Map.of(), Caller.UNAUTHENTICATED);
    }

    /**
     * @param template the variables of a protocol lead to the first of its links
     * @param known the instance's other variables
     * @param folder in which the instance will find the files
     */
    Result of(String user, String host, ProcessTemplate template, Map<String, String> known, Path folder) {
        List<Link> links = template.spec().needs().links();
        NodeReport report = node.report();
        List<NodeReport.Port> ports = report.ports();
        Optional<ApiToken.Issued> token = tokenOf(user);
        Optional<ClientProtocol.Login> login = token.map(issued -> new ClientProtocol.Login(user, issued.secret()));
        Map<String, String> variables = new HashMap<>();
        Optional<Path> authorities = Optional.empty();
        if (ports.stream().anyMatch(NodeReport.Port::tls)) {
            authorities = Optional.of(authoritiesFile());
        }
        Map<String, String> selected = new HashMap<>();
        List<Permission> permissions = permissionsOf(user);
        for (Component<?> component : report.components()) {
            component.protocol().ifPresent(protocol -> selected.putAll(protocol.selection(permissions)));
        }
        links.stream()
                .filter(link -> !link.leadsToCache())
                .findFirst()
                .ifPresent(link -> selected.put("PGDATABASE", link.database()));
        selected.putAll(known);
        ClientProtocol.Instance instance = new ClientProtocol.Instance(host, selected, authorities);
        Optional<TrustFiles> trust = authorities.map(file ->
                TrustFiles.of(folder, Bytes.wrap(node.environment().disk().read(file))));
        trust.ifPresent(files -> variables.putAll(files.variables()));
        Optional<Remote.ClientTls> tls = trust.map(files -> new Remote.ClientTls(files.authorities(), null, null));
        for (Component<?> component : report.components()) {
            for (NodeReport.Port port : ports) {
                if (!port.component().equals(component.name())) {
                    continue;
                }
                ClientProtocol protocol = component.protocol().orElseThrow();
                Optional<Address> linked = links.stream()
                        .filter(link -> link.component().equals(component.name()))
                        .map(link -> new Address(link.host(), link.port()))
                        .findFirst();
                ClientProtocol.Target target = new ClientProtocol.Target(
                        List.of(linked.orElseGet(() -> reachable(Address.parse(port.listen())))),
                        port.tls() && linked.isEmpty() ? tls : Optional.empty(),
                        login,
                        Releases.applicationOf(user),
                        Optional.of(instance));
                Map<String, String> own = protocol.environment(target);
                if (hasUseFor(template, component, own.keySet())) {
                    variables.putAll(own);
                    protocol.systemProperties(target)
                            .forEach((name, value) -> addSystemProperty(variables, name, value));
                }
            }
        }
        login.ifPresent(each -> variables.put(PasswordSource.TOKEN, each.token()));
        Caller caller =
                token.isPresent() ? new Caller.Token(user, token.get().token().id()) : new Caller.Certified(user);
        return new Result(variables, trust.map(TrustFiles::contents).orElse(Map.of()), caller);
    }

    /**
     * The programs in images take a variable such as REDIS_HOST or PGSSLMODE as an instruction, also if they have a server of their
     * own. So they get those of a component that keeps data only if their application has some there, or if their file names one.
     */
    private boolean hasUseFor(ProcessTemplate template, Component<?> component, Set<String> variables) {
        List<ResourceKind<?, ?>> kinds =
                component.resources().stream().filter(ResourceKind::holdsData).toList();
        if (template.image().isEmpty() || kinds.isEmpty()) {
            return true;
        }
        ReleaseInputs releases = node.services().use(ReleaseInputs.class);
        return !Collections.disjoint(Expansion.referencesOf(template.spec()), variables)
                || kinds.stream()
                        .anyMatch(
                                kind -> releases.declares(template.application().orElseThrow(), kind.type()));
    }

    private List<Permission> permissionsOf(String user) {
        Access access = node.access().state();
        return access.user(user).stream()
                .flatMap(found -> found.roles().stream())
                .flatMap(role -> access.role(role).stream())
                .flatMap(role -> role.permissions().stream())
                .toList();
    }

    /** Adds it to the variable that the command {@code java} reads. An option on its command line takes precedence. */
    static void addSystemProperty(Map<String, String> variables, String name, String value) {
        variables.merge("JDK_JAVA_OPTIONS", "-D" + name + "=" + value, (earlier, option) -> earlier + " " + option);
    }

    /** Returns the names of the variables that have a credential once access control is on. */
    Set<String> namesOfCredentials() {
        Set<String> names = new HashSet<>(Set.of(PasswordSource.TOKEN));
        for (Component<?> component : node.report().components()) {
            component.protocol().ifPresent(protocol -> names.addAll(protocol.credentialVariables()));
        }
        return names;
    }

    /** Returns the names of the credentials among a process's variables. It has none while access control is off. */
    Set<String> namesOfCredentialsIn(Map<String, String> variables) {
        return variables.containsKey(PasswordSource.TOKEN) ? namesOfCredentials() : Set.of();
    }

    /** Returns the token, and the keys that are derived from it. Without a token those are placeholders. */
    static Stream<String> credentialsIn(Map<String, String> variables) {
        return variables.entrySet().stream()
                .filter(each -> variables.containsKey(PasswordSource.TOKEN)
                        && each.getKey().matches(".*(TOKEN|SECRET|PASSWORD).*"))
                .map(Map.Entry::getValue);
    }

    /** False once their token is revoked, or access control is switched on or off. */
    boolean areValid(Map<String, String> variables) {
        String token = variables.get(PasswordSource.TOKEN);
        return token == null
                ? !node.access().state().enabled()
                : node.access().userOf(token).isPresent();
    }

    /** The node's certificate names its host, but need not name the loopback address. */
    private Address reachable(Address address) {
        return address.isWildcard() ? new Address(node.locality().host(), address.port()) : address;
    }

    private Path authoritiesFile() {
        return node.settings()
                .peerTls()
                .flatMap(TlsFiles::authorities)
                .orElseThrow(() ->
                        new Refusal(REFUSED, "process.account needs peer.tls on a node whose client ports have TLS"))
                .toAbsolutePath();
    }

    private synchronized Optional<ApiToken.Issued> tokenOf(String user) {
        Access access = node.access().state();
        if (!access.enabled()) {
            return Optional.empty();
        }
        Refusal.unless(access.user(user).isPresent(), REFUSED, "there is no user " + user);
        tokens.values().removeIf(issued -> access.token(issued.token().id()).isEmpty());
        ApiToken.Issued last = tokens.get(user);
        if (last != null
                && (isRetired(last.token())
                        || node.access().userOf(last.secret()).isEmpty())) {
            retired.add(last.token().id());
            tokens.remove(user);
        }
        return Optional.of(tokens.computeIfAbsent(user, this::createToken));
    }

    private boolean isRetired(ApiToken token) {
        Optional<String> application = Releases.applicationOf(token.user());
        Optional<ReleaseInputs> releases = node.services().find(ReleaseInputs.class);
        return application.isPresent()
                && releases.isPresent()
                && releases.get().isRetired(application.get(), token.id());
    }

    private ApiToken.Issued createToken(String user) {
        return node.state().await(node.store().accounts().createToken(user, title, TOKEN_LIFETIME));
    }

    /** Renews this node's tokens of these users. Revokes those of other users, and those from before its restart. */
    synchronized void retain(Supplier<Set<String>> users) {
        tokens.keySet().retainAll(users.get());
        Set<String> used =
                tokens.values().stream().map(issued -> issued.token().id()).collect(Collectors.toSet());
        Access access = node.access().state();
        retired.removeIf(id -> access.token(id).isEmpty());
        long expiry = node.environment().clock().unixMillis() + TOKEN_LIFETIME.toMillis();
        for (Access.Token token : access.tokens().values()) {
            ApiToken content = token.content();
            if (!content.title().equals(title) || retired.contains(content.id())) {
                continue;
            }
            if (!used.contains(content.id())) {
                change(new AccessChange.RevokeToken(content.id()));
            } else if (content.expiresMillis() < expiry - RENEWAL_INTERVAL.toMillis()) {
                change(new AccessChange.RenewToken(content.id(), expiry));
            }
        }
    }

    private void change(AccessChange change) {
        node.state().await(node.store().accounts().change(change));
    }
}
