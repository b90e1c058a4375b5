package meridian.sso;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import meridian.access.ApiToken;
import meridian.access.ApiTokens;
import meridian.access.Caller;
import meridian.api.Api;
import meridian.api.Endpoints;
import meridian.base.Formats;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.cluster.StateFollower;
import meridian.command.SavedLogin;
import meridian.component.AdminAuth;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.Problem;
import meridian.component.RunningComponent;
import meridian.component.SingleSignOn;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.Tasks;

/** Single sign-on on one node: its endpoints, its jobs and its status. */
final class RunningSso implements RunningComponent, SingleSignOn {
    private static final Duration SESSIONS_INTERVAL = Duration.ofMillis(500);
    private static final Duration PROVIDERS_INTERVAL = Duration.ofSeconds(5);

    private final SsoConfig config;
    private final NodeContext node;
    private final ExternalUsers users;
    private final Providers providers;
    private final Sessions sessions;
    private final Logins logins;
    private final BrowserLogins browsers;
    private final Renewals renewals;
    private final StateFollower follower;

    RunningSso(SsoConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        users = new ExternalUsers(node, config);
        providers = new Providers(node, config);
        sessions = new Sessions(node, config);
        logins = new Logins(node, config, providers, sessions);
        browsers = new BrowserLogins(logins, sessions, node.environment().randomness());
        renewals = new Renewals(providers, sessions, users);
        follower = startJobs();
        serveLogins();
        serveSessions();
        node.api().serve(providers);
        node.services().offer(SingleSignOn.class, this);
        node.metrics()
                .gauges(
                        "meridian.sso.provider.up",
                        "Whether this node can use the identity provider",
                        "provider",
                        () -> providers.known().stream()
                                .collect(Collectors.toMap(
                                        Provider::name, each -> each.error().isEmpty() ? 1.0 : 0.0)));
    }

    /** The jobs repeat only while there is a provider or a session. */
    private StateFollower startJobs() {
        Job renew = node.jobs().onLeader("renew-sessions", Jobs.UNTIL_TRIGGERED, _ -> renewals.run());
        Job refresh = node.jobs()
                .every(
                        "refresh-keys",
                        Jobs.UNTIL_TRIGGERED,
                        () -> CompletableFuture.allOf(providers.all().stream()
                                        .map(each -> Tasks.run(each::refreshIfDue))
                                        .toArray(CompletableFuture<?>[]::new))
                                .get());
        return node.state().follow(node.jobs(), (values, complete) -> {
            sessions.apply(values, complete);
            if (complete
                    || values.keySet().stream().anyMatch(key -> key.toUtf8().startsWith(Providers.PREFIX))
                    || providers.known().isEmpty()) {
                boolean isUsed =
                        !providers.all().isEmpty() || !sessions.cached().isEmpty();
                renew.setInterval(isUsed ? SESSIONS_INTERVAL : Jobs.UNTIL_TRIGGERED);
                refresh.setInterval(isUsed ? PROVIDERS_INTERVAL : Jobs.UNTIL_TRIGGERED);
                renew.trigger();
                refresh.trigger();
            }
        });
    }

    private void serveLogins() {
        Endpoints all = node.api().forAllUsers();
        all.read(SsoApi.PROVIDERS, (_, _) -> {
            users.requireAccessControl();
            return providers.namesForPeople().toArray(String[]::new);
        });
        all.read(SsoApi.AUTHORIZE, (_, body) -> logins.authorizationUrl(body.attempt()));
        all.read(
                SsoApi.CODE,
                (request, body) -> logins.complete(
                        body.attempt(), Objects.requireNonNullElse(body.query(), ""), request.from(), sessions::open));
        all.read(SsoApi.DEVICE, (request, body) -> logins.beginDevice(body.provider(), request.from()));
        all.read(
                SsoApi.DEVICE_POLL,
                (request, body) -> logins.pollDevice(body.provider(), body.deviceCode(), request.from()));
        all.read(SsoApi.EXCHANGE, (request, body) -> {
            ApiToken.Issued issued = exchange(body.identityToken(), request.from());
            return new SavedLogin(
                    issued.token().user(), issued.secret(), issued.token().expiresMillis(), false);
        });
    }

    private void serveSessions() {
        node.api().forAllUsers().read(SsoApi.LOGOUT, (request, body) -> {
            logOut(body.token(), request.from());
            return true;
        });
        Endpoints root = node.api().forRoot();
        root.read(
                SsoApi.SESSIONS,
                (_, _) -> sessions.all()
                        .map(each -> new SsoApi.OpenSession(
                                each.identity().user(),
                                each.identity().owner().provider(),
                                each.origin(),
                                each.identity().roles(),
                                each.createdMillis(),
                                each.endsMillis()))
                        .sorted(Comparator.comparing(SsoApi.OpenSession::user)
                                .thenComparingLong(SsoApi.OpenSession::createdMillis))
                        .toArray(SsoApi.OpenSession[]::new));
        root.audited(SsoApi.END, (request, user) -> {
            List<Session> open = sessions.all()
                    .filter(each -> each.identity().user().equals(user))
                    .toList();
            if (open.isEmpty()) {
                throw new Refusal(NOT_FOUND, "User " + user + " has no session.");
            }
            open.forEach(each -> sessions.end(each.id(), request.from(), "An administrator has ended it."));
            return true;
        });
    }

    @Override
    public Map<String, AdminHandler> pages() {
        return Map.of(
                "GET /providers",
                page(_ -> AdminResponse.json(AdminResponse.OK, Json.tree(providers.namesForPeople()))),
                "GET /login",
                page(browsers::beginConsole),
                "GET /callback",
                page(BrowserLogins::returnToConsole),
                "POST /session",
                new AdminAuth(node).forAll(page(browsers::completeConsole)));
    }

    /** Errors keep their status, and have the form that the console shows. */
    private static AdminHandler page(AdminHandler handler) {
        return request -> {
            try {
                return handler.respond(request).with("cache-control", "no-store");
            } catch (Refusal e) {
                return Api.errorOf(e).response();
            }
        };
    }

    private static String tokenId(Caller caller) {
        return caller instanceof Caller.Token(String _, String id) ? id : "";
    }

    @Override
    public ApiToken.Issued exchange(String identityToken, String from) {
        return logins.exchange(identityToken, from);
    }

    @Override
    public boolean isSession(Caller caller) {
        return caller instanceof Caller.Token && sessions.find(tokenId(caller)).isPresent();
    }

    @Override
    public ApiToken.Issued createToken(Caller session, String title, Duration timeToLive) {
        return sessions.createToken(tokenId(session), title, timeToLive);
    }

    @Override
    public void logOut(String token, String from) {
        ApiTokens.find(token, users.state())
                .flatMap(found -> sessions.find(found.content().id()))
                .ifPresent(session -> sessions.end(session.id(), from, ""));
    }

    @Override
    public SingleSignOn.Gateway gateway() {
        return browsers;
    }

    @Override
    public Optional<ComponentStatus> status() {
        List<Provider> all = providers.known();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        List<Problem> problems = new ArrayList<>();
        for (Provider provider : all) {
            providers
                    .problem(provider)
                    .ifPresent(problem -> problems.add(Problem.warning(
                                    "Logins through " + provider.name() + " may fail",
                                    problem.replaceFirst("\\.?$", ". ") + "Local users are not affected.")
                            .with("meridian sso provider show " + provider.name(), "Shows its settings.")));
        }
        int open = sessions.cached().size();
        Problem.nearLimit("The cluster", open, config.sessionsMax(), "sessions", "Raise sso.sessions-max.")
                .ifPresent(problems::add);
        Problem.nearLimit(
                        "The cluster",
                        users.count(),
                        config.usersMax(),
                        "users of identity providers",
                        "Delete unused ones, or raise sso.users-max.")
                .ifPresent(problems::add);
        return Optional.of(new ComponentStatus(
                all.stream().allMatch(Provider::isChecked)
                        ? ComponentStatus.State.READY
                        : ComponentStatus.State.STARTING,
                Formats.count(all.size(), "provider") + ", " + Formats.count(open, "session"),
                problems,
                Json.object()));
    }

    @Override
    public void close() {
        follower.close();
        renewals.close();
        providers.close();
    }
}
