package meridian.sso;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.Access;
import meridian.api.TokenApi;
import meridian.base.Machine;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.command.SavedLogin;
import meridian.component.AccessControl;
import meridian.component.Component;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.jspecify.annotations.Nullable;

/** A cluster with access control and the provider {@code company}, at which anna is in the group {@code staff}. */
final class SsoCluster implements AutoCloseable {
    final FakeProvider provider = new FakeProvider();
    final TestCluster nodes;
    final ClusterCommands commands;
    final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    SsoCluster(int size, String tokenLifetime, Component<?>... others) throws IOException {
        nodes = TestCluster.ofSize(size)
                .with(ClusterCommands.REQUIRED)
                .with(new SsoComponent())
                .with(others)
                .start();
        commands = new ClusterCommands(nodes);
        commands.done("role create staff");
        commands.done("role grant staff readwrite team/ --prefix");
        commands.pipe(
                """
        issuer: %s
        client-id: client
        client-secret: hush
        trust-email: true
        token-lifetime: %s
        rules:
          - {claims: {groups: staff}, roles: staff}
          - {claims: {groups: ops}, roles: root}
        """.formatted(provider.issuer(), tokenLifetime), "sso", "provider", "create", "company", "-f", "-");
        commands.pipe(
                "{issuer: '" + provider.issuer()
                        + "', audience: meridian, rules: [{claims: {groups: staff}, roles: staff}]}",
                "sso",
                "provider",
                "create",
                "jobs",
                "-f",
                "-");
        commands.enableAccessControl();
        addPerson("anna", "staff");
    }

    void addPerson(String name, String group) {
        provider.people.put(name, Map.of("email", name + "@example.org", "groups", List.of(group)));
    }

    <Q, R> R send(String token, ApiCall<Q, R> call, Q body) {
        return call.send(
                new ApiClient(
                        "127.0.0.1:" + nodes.port(nodes.runningNodes().getLast(), "client"),
                        Optional.empty(),
                        Optional.of(token).filter(text -> !text.isEmpty())),
                body,
                Duration.ofMinutes(1));
    }

    /** Returns the request that completes a person's login. */
    SsoApi.CodeLogin authorize(String person) {
        String verifier = Secrets.random(Machine.randomness());
        String url = send("", SsoApi.AUTHORIZE, new SsoApi.CodeLogin("company", 8250, verifier, null));
        return new SsoApi.CodeLogin(
                "company",
                8250,
                verifier,
                URI.create(provider.authorize(url, person)).getRawQuery());
    }

    String logIn(String person) {
        return send("", SsoApi.CODE, authorize(person)).token();
    }

    SavedLogin exchange(String identityToken) {
        return send("", SsoApi.EXCHANGE, new SsoApi.Workload(identityToken));
    }

    String createToken(String with, @Nullable String user) {
        return send(with, TokenApi.CREATE, new TokenApi.NewToken(user, null, 0L))
                .secret();
    }

    /** Returns the roles of the token's user; none if it is invalid. */
    List<String> rolesOf(String token) {
        AccessControl access = nodes.node(nodes.runningNodes().getLast()).access();
        access.catchUp().join();
        return access.userOf(token).map(Access.User::roles).orElse(List.of());
    }

    /** Opens a page as a browser does, but follows no redirect. */
    HttpResponse<String> open(String url, String cookies) {
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create(url))
                                .headers(
                                        "Accept",
                                        "text/html",
                                        "Cookie",
                                        cookies,
                                        "X_Forwarded_User",
                                        "forged",
                                        "X-Forwarded-Email",
                                        "forged")
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    static String location(HttpResponse<String> response) {
        return response.headers().firstValue("location").orElseThrow(() -> new AssertionError(response.body()));
    }

    static String cookie(HttpResponse<String> response) {
        return response.headers()
                .firstValue("set-cookie")
                .orElseThrow(() -> new AssertionError(response.body()))
                .split(";", 2)[0];
    }

    /** Opens a page that requires a login, and returns the response to the provider's redirect. */
    HttpResponse<String> logInAt(String url, String person) {
        HttpResponse<String> begun = open(url, "");
        return open(provider.authorize(location(begun), person), cookie(begun));
    }

    @Override
    public void close() {
        http.shutdownNow();
        nodes.close();
        provider.close();
    }
}
