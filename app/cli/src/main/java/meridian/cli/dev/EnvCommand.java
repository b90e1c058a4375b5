package meridian.cli.dev;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.AccessKey;
import meridian.api.Api;
import meridian.api.TokenApi;
import meridian.base.Address;
import meridian.cli.local.Installation;
import meridian.command.ClusterCommand;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.PasswordSource;
import meridian.command.Remote;
import meridian.command.SavedLogin;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.NodeReport;
import meridian.node.application.ApplicationApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        description = "Prints addresses and credentials as the clients' environment variables.",
        footer = {
            "",
            "With --user it creates one API token, which all protocols accept.",
            "After `meridian login` it creates one that ends with that session.",
            "Otherwise, a token in MERIDIAN_TOKEN is printed for each protocol.",
            "",
            "Examples:",
            "  eval \"$(meridian env)\"",
            "  meridian env --user anna --output dotenv > .env"
        })
public final class EnvCommand extends ClusterCommand implements Runnable {
    private static final String TIME_TO_LIVE = "12h";
    private static final String SESSION_TIME_TO_LIVE = "15m";

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "shell, dotenv, json, or spring for Spring Boot's properties (default: shell).")
    private EnvFormat output = EnvFormat.shell;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "Time to live of a new token (default: 12h; 15m after `meridian login`).")
    private @Nullable String timeToLive;

    @Option(
            names = "--app",
            paramLabel = "NAME",
            description = "Create a token with only this application's permissions.")
    private @Nullable String application;

    private final List<Component<?>> components = Installation.of(context).components();

    @Override
    public void run() {

        List<Address> endpoints = remote.reachableEndpoints();
        Optional<ClientProtocol.Login> login = application == null ? login() : loginOf(application);
        // The operator's certificate would give the application the operator's permissions.
        Optional<Remote.ClientTls> tls = remote.tls()
                .map(own -> application == null ? own : new Remote.ClientTls(own.authorities(), null, null));
        Map<String, String> variables = new LinkedHashMap<>();
        List<NodeReport.Port> ports = ports(endpoints);
        for (Component<?> component : components) {
            List<NodeReport.Port> own = ports.stream()
                    .filter(port -> port.component().equals(component.name()))
                    .toList();
            if (!own.isEmpty()) {
                List<Address> addresses = component.ports().isEmpty()
                        ? endpoints
                        : own.stream().map(port -> Address.parse(port.listen())).toList();
                ClientProtocol.Target target = new ClientProtocol.Target(
                        addresses.stream().map(Address::connectable).distinct().toList(),
                        tls.filter(_ -> own.getFirst().tls()),
                        login,
                        Optional.ofNullable(application));
                component
                        .protocol()
                        .ifPresent(protocol -> variables.putAll(
                                output == EnvFormat.spring
                                        ? protocol.springProperties(target)
                                        : protocol.environment(target)));
            }
        }
        login.filter(_ -> output != EnvFormat.spring)
                .ifPresent(each -> variables.put(PasswordSource.TOKEN, each.token()));
        login.filter(_ -> output != EnvFormat.spring
                        && application == null
                        && remote.activeLogin().isPresent())
                .ifPresent(each -> variables.put(
                        SavedLogin.VARIABLE, AccessKey.of(each.token()).id()));
        screen.print(output.format(variables));
    }

    /** Returns the ports of the nodes on this machine, or those that a remote node has open for other machines. */
    private List<NodeReport.Port> ports(List<Address> endpoints) {
        List<JsonNode> statuses = remote.localStatuses();
        if (!statuses.isEmpty()) {
            return statuses.stream()
                    .flatMap(status -> NodeReport.ports(components, status).stream())
                    .toList();
        }
        return Stream.of(remote.with(NodeReport.PORTS::send))
                .flatMap(port -> reachable(Address.parse(port.listen()), endpoints)
                        .map(address -> new NodeReport.Port(port.component(), address.toString(), port.tls())))
                .toList();
    }

    private static Stream<Address> reachable(Address listen, List<Address> endpoints) {
        if (listen.isWildcard()) {
            return endpoints.stream().map(each -> new Address(each.host(), listen.port()));
        }
        return Stream.of(listen)
                .filter(_ -> !listen.isLoopback() || endpoints.getFirst().isLoopback());
    }

    private Optional<ClientProtocol.Login> login() {
        Optional<SavedLogin> session = remote.activeLogin().filter(SavedLogin::isSession);
        if (session.isPresent()) {
            return session.map(
                    saved -> new ClientProtocol.Login(saved.user(), createToken(saved.user(), SESSION_TIME_TO_LIVE)));
        }
        Optional<String> token = remote.apiToken();
        return remote.user()
                .or(() -> token.map(_ -> remote.with(Api.CURRENT_USER::send)).filter(user -> !user.isEmpty()))
                .map(user -> new ClientProtocol.Login(user, token.orElseGet(() -> createToken(user, TIME_TO_LIVE))));
    }

    private Optional<ClientProtocol.Login> loginOf(String name) {
        ApplicationApi.Account account = remote.with(cluster -> ApplicationApi.ACCOUNT.send(cluster, name));
        if (!account.accessControl()) {
            screen.remark("Access control is off, so the application needs no token, and may do everything.");
            return Optional.empty();
        }
        String user = account.user();
        return Optional.of(new ClientProtocol.Login(user, createToken(user, TIME_TO_LIVE)));
    }

    private String createToken(String user, String defaultLife) {
        Duration life = DurationConverter.parse(Objects.requireNonNullElse(timeToLive, defaultLife))
                .filter(Duration::isPositive)
                .orElseThrow(() -> new Failure("--ttl '" + timeToLive + "' is not a duration such as 12h or 90d."));
        return remote.with(cluster -> TokenApi.create(cluster, user, "env", life))
                .secret();
    }
}
