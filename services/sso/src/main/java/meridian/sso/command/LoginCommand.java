package meridian.sso.command;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import meridian.access.Access;
import meridian.access.ApiToken;
import meridian.api.TokenApi;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.command.ClusterCommand;
import meridian.command.Failure;
import meridian.command.PasswordSource;
import meridian.command.SavedLogin;
import meridian.command.Text;
import meridian.command.WebBrowser;
import meridian.server.HttpCall;
import meridian.server.Json;
import meridian.sso.Secrets;
import meridian.sso.SsoApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Logs in with a password, or through an identity provider.",
        footer = {
            "",
            "Later commands for the same cluster use this login. With a host, that cluster becomes the current context.",
            "The password is asked for with --user, or for root if the cluster has no identity provider.",
            "",
            "Examples:",
            "  meridian login n1.example.org",
            "  meridian login n1.example.org,n2.example.org --user anna",
            "  meridian login",
            "  meridian login company --device",
            "  meridian login --github-actions",
            "  meridian login --token-file /var/run/secrets/meridian/token"
        })
final class LoginCommand extends ClusterCommand implements Runnable {
    static final Duration TIMEOUT = Duration.ofSeconds(40);

    /** RFC 8628 prescribes this step. */
    private static final int SLOW_DOWN_SECONDS = 5;

    private static final Duration PASSWORD_LOGIN_LIFE = Duration.ofDays(30);

    @Parameters(
            arity = "0..2",
            paramLabel = "HOST|PROVIDER",
            description = "A node, with a dot or a port in its name; and the provider, if there are several.")
    private List<String> targets = List.of();

    @Option(
            names = "--fingerprint",
            paramLabel = "TEXT",
            description = "That of the cluster's CA, instead of confirming it.")
    private @Nullable String fingerprint;

    private @Nullable String provider;

    @Option(names = "--browser", description = "Use a browser on this machine (default if it has a desktop).")
    private boolean browser;

    @Option(names = "--device", description = "Print a code to confirm in a browser on any device.")
    private boolean device;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "8250",
            description = "The local port for the provider's redirect (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Log in as a workload, with the identity token in this file.")
    private @Nullable Path tokenFile;

    @Option(names = "--github-actions", description = "Log in as this job of GitHub Actions.")
    private boolean githubActions;

    @Option(
            names = "--audience",
            paramLabel = "TEXT",
            defaultValue = "meridian",
            description = "The audience to request from GitHub (default: ${DEFAULT-VALUE}).")
    private String audience = "";

    @Override
    public void run() {
        if (Collections.frequency(List.of(browser, device, githubActions, tokenFile != null), true) > 1) {
            throw new Failure("Choose one of --browser, --device, --token-file and --github-actions.");
        }
        for (String target : targets) {
            if (target.contains(".") || target.contains(":")) {
                remote.addContext(target, Optional.ofNullable(fingerprint));
            } else {
                provider = target;
            }
        }
        Optional<SavedLogin> previous = remote.savedLogin();
        SavedLogin login = usesPassword() ? withPassword(previous) : logIn();
        remote.saveLogin(Optional.of(login));
        // A later logout could not end what came from the previous session.
        previous.ifPresent(saved -> LogoutCommand.end(remote, saved));
        screen.remark("Logged in as " + login.user() + " until " + SsoCommands.time(login.endsMillis()) + ".");
        if (remote.activeLogin().isEmpty() && context.passwords().token().isPresent()) {
            screen.remark("Commands use " + PasswordSource.TOKEN + " instead, until you unset it.");
        }
    }

    private boolean usesPassword() {
        if (browser || device || githubActions || tokenFile != null || provider != null) {
            return false;
        }
        return remote.user().isPresent() || send(SsoApi.PROVIDERS, new ApiCall.None()).length == 0;
    }

    private SavedLogin withPassword(Optional<SavedLogin> previous) {
        String user = remote.user().orElse(Access.ROOT);
        String password = remote.password(user);
        // A login that has ended would make the request fail.
        remote.saveLogin(Optional.empty());
        try {
            ApiToken.Issued issued = remote.with(cluster -> {
                String token = cluster.logIn(user, password)
                        .orElseThrow(() -> new Failure("Access control is off, so commands need no login."));
                return TokenApi.create(cluster.with(token), user, "meridian login", PASSWORD_LOGIN_LIFE);
            });
            return new SavedLogin(
                    user,
                    issued.secret(),
                    issued.token().expiresMillis(),
                    false,
                    issued.token().id());
        } finally {
            remote.saveLogin(previous);
        }
    }

    private SavedLogin logIn() {
        try {
            if (tokenFile != null) {
                return send(
                        SsoApi.EXCHANGE,
                        new SsoApi.Workload(Bytes.wrap(disk.read(tokenFile)).toUtf8()));
            }
            if (githubActions) {
                return send(SsoApi.EXCHANGE, new SsoApi.Workload(githubToken()));
            }
            return browser || (!device && WebBrowser.isAvailable())
                    ? inBrowser(chooseProvider())
                    : onDevice(chooseProvider());
        } catch (IOException | UncheckedIOException e) {
            throw new Failure("The login has failed: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Failure("The login was interrupted.", e);
        }
    }

    private <Q, R> R send(ApiCall<Q, R> call, Q body) {
        return call.send(remote.anonymous(), body, TIMEOUT);
    }

    private String chooseProvider() {
        List<String> all = List.of(send(SsoApi.PROVIDERS, new ApiCall.None()));
        if (all.isEmpty()) {
            throw new Failure("The cluster has no identity provider for people. Log in with --user and a password.");
        }
        if (provider == null ? all.size() > 1 : !all.contains(provider)) {
            throw new Failure("Name one of the providers: " + String.join(", ", all) + ".");
        }
        return Objects.requireNonNullElse(provider, all.getFirst());
    }

    private SavedLogin inBrowser(String name) throws IOException {
        String verifier = Secrets.random(Machine.randomness());
        try (RedirectListener listener = new RedirectListener(port)) {
            String url = send(SsoApi.AUTHORIZE, new SsoApi.CodeLogin(name, listener.port(), verifier, null));
            screen.remark("If no browser opens, go to " + url);
            WebBrowser.open(url);
            return send(
                    SsoApi.CODE,
                    new SsoApi.CodeLogin(name, listener.port(), verifier, listener.awaitQuery(URI.create(url))));
        }
    }

    private SavedLogin onDevice(String name) throws InterruptedException {
        SsoApi.Device begun = send(SsoApi.DEVICE, new SsoApi.DeviceLogin(name));
        screen.remark(Text.printable("Go to " + begun.url() + " and confirm the code " + begun.userCode() + "."));
        long interval = Math.max(1, begun.intervalSeconds());
        for (long waited = 0; waited < begun.lifetimeSeconds(); waited += interval) {
            Thread.sleep(Duration.ofSeconds(interval));
            SsoApi.DeviceState state = send(SsoApi.DEVICE_POLL, new SsoApi.DeviceCode(name, begun.deviceCode()));
            if (state.login() != null) {
                return state.login();
            }
            interval += state.slowDown() ? SLOW_DOWN_SECONDS : 0;
        }
        throw new Failure("The code has expired: log in again.");
    }

    private String githubToken() throws IOException {
        Function<String, Optional<String>> variables = context.passwords().environment();
        String url = variables
                .apply("ACTIONS_ID_TOKEN_REQUEST_URL")
                .orElseThrow(
                        () -> new Failure("This job has no identity token: give it `permissions: {id-token: write}`."));
        HttpCall.Response response = new HttpCall(
                        "GET",
                        url + (url.contains("?") ? "&" : "?") + "audience=" + ApiClient.segment(audience),
                        TIMEOUT)
                .bearer(variables.apply("ACTIONS_ID_TOKEN_REQUEST_TOKEN"))
                .open(Optional.empty());
        if (!response.isSuccess()) {
            throw new IOException("GitHub responds with status " + response.status());
        }
        return Json.read(response.bytes()).path("value").asText();
    }
}
