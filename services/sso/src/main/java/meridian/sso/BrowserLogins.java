package meridian.sso;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Poll;
import meridian.base.Randomness;
import meridian.command.SavedLogin;
import meridian.component.SingleSignOn;
import meridian.component.SingleSignOn.Browser;
import meridian.component.SingleSignOn.Redirect;
import meridian.component.SingleSignOn.Visitor;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;

/** The cookies and redirects of the authorization code flow, for the console and for the gateway. */
record BrowserLogins(Logins logins, Sessions sessions, Randomness randomness) implements SingleSignOn.Gateway {
    /** It differs from the gateway's, so that a code for an application's site cannot become a token of the cluster. */
    private static final String CONSOLE_CALLBACK = "/api/sso/callback";

    private static final Duration ATTEMPT_LIFETIME = Duration.ofMinutes(10);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    AdminResponse beginConsole(AdminRequest request) {
        Redirect redirect = begin(
                browser(request),
                CONSOLE_CALLBACK,
                request.parameter("provider").orElse(""),
                request.parameter("to").orElse("/console/"));
        return response(redirect.location(), redirect.cookies().getFirst());
    }

    AdminResponse completeConsole(AdminRequest request) {
        LoginAttempt attempt = attempt(browser(request), CONSOLE_CALLBACK, request.query());
        SavedLogin login = logins.complete(attempt, request.query(), request.from(), sessions::open);
        return response(attempt.returnTo(), request.tokenCookie(login.token()));
    }

    private static Browser browser(AdminRequest request) {
        return new Browser(
                (request.secure() ? "https://" : "http://")
                        + request.header("host").orElse(""),
                request.header("cookie").orElse(""),
                request.from());
    }

    private static AdminResponse response(String location, String cookie) {
        return AdminResponse.text(AdminResponse.FOUND, "Found.")
                .with("location", location)
                .with("set-cookie", cookie);
    }

    @Override
    public Redirect begin(Browser browser, String provider, String path) {
        // A long query does not fit into the cookie.
        return begin(
                browser,
                CALLBACK,
                provider,
                Stream.of(path, path.split("\\?", 2)[0])
                        .filter(LoginAttempt::isLocalPath)
                        .findFirst()
                        .orElse("/"));
    }

    private Redirect begin(Browser browser, String callback, String provider, String path) {
        LoginAttempt attempt =
                new LoginAttempt(provider, browser.origin() + callback, Secrets.random(randomness), path);
        return new Redirect(
                logins.authorizationUrl(attempt),
                List.of(setCookie(browser, attemptCookie(attempt.state()), attempt.encode(), ATTEMPT_LIFETIME)));
    }

    @Override
    public Redirect complete(Browser browser, String query) {
        LoginAttempt attempt = attempt(browser, CALLBACK, query);
        String secret = Secrets.random(randomness);
        Session session = logins.complete(
                attempt,
                query,
                browser.from(),
                (login, provider) -> sessions.openAtGateway(
                        Secrets.hash(secret, browser.origin()), browser.origin(), login, provider));
        return new Redirect(
                attempt.returnTo(),
                List.of(
                        setCookie(
                                browser,
                                SingleSignOn.COOKIE,
                                secret,
                                Duration.ofMillis(session.endsMillis() - session.createdMillis())),
                        setCookie(browser, attemptCookie(attempt.state()), "", Duration.ZERO)));
    }

    private static LoginAttempt attempt(Browser browser, String callback, String query) {
        return LoginAttempt.decode(
                cookie(browser, attemptCookie(OidcClient.parameter(query, "state")))
                        .orElse(""),
                browser.origin() + callback);
    }

    /** There are 16 names, so that several tabs can log in at a time, but unfinished logins cannot fill the browser's requests. */
    private static String attemptCookie(String state) {
        return SingleSignOn.COOKIE + "-" + Secrets.hash(state).charAt(0);
    }

    @Override
    public Optional<Visitor> visitor(Browser browser) {
        return sessionId(browser)
                .map(sessions.cached()::get)
                .filter(session -> sessions.now() < session.expiresMillis())
                .map(Session::identity)
                .map(person -> new Visitor(
                        person.user(),
                        person.owner().provider(),
                        person.subject(),
                        person.email(),
                        person.groups(),
                        person.roles()));
    }

    @Override
    public void catchUp(Browser browser) {
        sessionId(browser)
                .flatMap(sessions::findByCookie)
                .ifPresent(session ->
                        Poll.until(CATCH_UP_TIMEOUT, () -> sessions.cached().containsKey(session.id())));
    }

    @Override
    public String logOut(Browser browser) {
        sessionId(browser)
                .flatMap(sessions::findByCookie)
                .ifPresent(session -> sessions.end(session.id(), browser.from(), ""));
        return setCookie(browser, SingleSignOn.COOKIE, "", Duration.ZERO);
    }

    private static Optional<String> sessionId(Browser browser) {
        return cookie(browser, SingleSignOn.COOKIE).map(secret -> Secrets.hash(secret, browser.origin()));
    }

    private static Optional<String> cookie(Browser browser, String name) {
        String start = fullName(browser, name) + "=";
        return Stream.of(browser.cookies().split(";", -1))
                .map(String::strip)
                .filter(each -> each.startsWith(start))
                .map(each -> each.substring(start.length()))
                .findFirst();
    }

    private static String setCookie(Browser browser, String name, String value, Duration lifetime) {
        return fullName(browser, name) + "=" + value + "; Path=/; HttpOnly; SameSite=Lax; Max-Age="
                + lifetime.toSeconds() + (isSecure(browser) ? "; Secure" : "");
    }

    /** With this prefix, browsers do not let another subdomain set the cookie. */
    private static String fullName(Browser browser, String name) {
        return isSecure(browser) ? "__Host-" + name : name;
    }

    private static boolean isSecure(Browser browser) {
        return browser.origin().startsWith("https:");
    }
}
