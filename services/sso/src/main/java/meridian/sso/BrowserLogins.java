package meridian.sso;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Poll;
import meridian.base.Randomness;
import meridian.command.SavedLogin;
import meridian.component.ConsoleSession;
import meridian.component.SingleSignOn;
import meridian.component.SingleSignOn.Browser;
import meridian.component.SingleSignOn.Redirect;
import meridian.component.SingleSignOn.Visitor;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;

/** The cookies and redirects of the authorization code flow, for the console and for the gateway. */
record BrowserLogins(Logins logins, Sessions sessions, Randomness randomness) implements SingleSignOn.Gateway {
    /** It differs from the gateway's, so that a code for an application's site cannot become a token of the cluster. */
    private static final String CONSOLE_CALLBACK = "/api/sso/callback";

    private static final Duration ATTEMPT_LIFETIME = Duration.ofMinutes(10);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Returns the provider's URL, and the attempt for the console to keep in its session storage. In a cookie, every
     * application on the console's host could read and replace it.
     */
    AdminResponse beginConsole(AdminRequest request) {
        LoginAttempt attempt = new LoginAttempt(
                request.parameter("provider").orElse(""),
                consoleCallback(request),
                Secrets.random(randomness),
                request.parameter("to").orElse("/console/"));
        return AdminResponse.json(
                AdminResponse.OK,
                Json.object().put("url", logins.authorizationUrl(attempt)).put("attempt", attempt.encode()));
    }

    /** Passes the provider's response to the console, which has the attempt that is needed to redeem it. */
    static AdminResponse returnToConsole(AdminRequest request) {
        return AdminResponse.text(AdminResponse.FOUND, "Found.").with("location", "/console/#/sso?" + request.query());
    }

    AdminResponse completeConsole(AdminRequest request) {
        JsonNode body = request.json();
        LoginAttempt attempt = LoginAttempt.decode(body.path("attempt").asText(), consoleCallback(request));
        SavedLogin login = logins.complete(attempt, body.path("query").asText(), request.from(), sessions::open);
        ConsoleSession session = ConsoleSession.of(login.token(), request, randomness);
        return AdminResponse.json(
                        AdminResponse.OK,
                        Json.object()
                                .put(ConsoleSession.KEY_FIELD, session.key())
                                .put("to", attempt.returnTo()))
                .with("set-cookie", session.setCookie());
    }

    private static String consoleCallback(AdminRequest request) {
        return (request.secure() ? "https://" : "http://")
                + request.header("host").orElse("")
                + CONSOLE_CALLBACK;
    }

    @Override
    public Redirect begin(Browser browser, String provider, String path) {
        // A long query does not fit into the cookie.
        String returnTo = Stream.of(path, path.split("\\?", 2)[0])
                .filter(LoginAttempt::isLocalPath)
                .findFirst()
                .orElse("/");
        LoginAttempt attempt =
                new LoginAttempt(provider, browser.origin() + CALLBACK, Secrets.random(randomness), returnTo);
        return new Redirect(
                logins.authorizationUrl(attempt),
                List.of(setCookie(browser, attemptCookie(attempt.state()), attempt.encode(), ATTEMPT_LIFETIME)));
    }

    @Override
    public Redirect complete(Browser browser, String query) {
        LoginAttempt attempt = attempt(browser, query);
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

    private static LoginAttempt attempt(Browser browser, String query) {
        return LoginAttempt.decode(
                cookie(browser, attemptCookie(OidcClient.parameter(query, "state")))
                        .orElse(""),
                browser.origin() + CALLBACK);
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
