package meridian.edge.guard;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.api.Api;
import meridian.command.ApiError;
import meridian.component.SingleSignOn;
import meridian.edge.request.OwnHeaders;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/** Requires a login at an identity provider, and passes the identity on in the headers that oauth2-proxy uses. */
public record BrowserLogin(LoginConfig config, SingleSignOn.Gateway sessions) {
    private static final String USER = "X-Forwarded-User";
    private static final String SUBJECT = "X-Forwarded-Subject";
    private static final String EMAIL = "X-Forwarded-Email";
    private static final String GROUPS = "X-Forwarded-Groups";
    private static final String ROLES = "X-Forwarded-Roles";
    private static final OwnHeaders OWN = new OwnHeaders(
            List.of(USER, SUBJECT, EMAIL, GROUPS, ROLES, "X-Forwarded-Preferred-Username", "X-Forwarded-Access-Token"));
    private static final Pattern PORT = Pattern.compile(":\\d{1,5}$");

    static BrowserLogin of(LoginConfig config, Ports ports) {
        return new BrowserLogin(
                config,
                ports.users()
                        .flatMap(ClusterUsers::sessions)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "guard.login needs the cluster's identity providers: run the gateway in a node")));
    }

    /** Answers the provider's redirect and the logout, which belong to no route. Returns null for other requests. */
    public static @Nullable CompletionStage<Reply> handle(SingleSignOn.Gateway sessions, Request request) {
        return switch (request.path()) {
            case SingleSignOn.Gateway.CALLBACK ->
                Tasks.supply(() -> redirect(sessions.complete(
                                browser(request), request.target().query().orElse(""))))
                        .exceptionally(BrowserLogin::error);
            case SingleSignOn.Gateway.LOGOUT ->
                Tasks.supply(() -> uncached(HttpResponseStatus.OK, "You have logged out.")
                                .with(HttpHeaderNames.SET_COOKIE, sessions.logOut(browser(request))))
                        .exceptionally(BrowserLogin::error);
            default -> null;
        };
    }

    static void removeForgedHeaders(Request request) {
        OWN.removeFrom(request.headers());
    }

    /** Returns null if the request may continue at once. */
    @Nullable
    CompletionStage<Optional<Reply>> request(Request request) {
        SingleSignOn.Browser browser = browser(request);
        return admits(browser)
                ? null
                : Tasks.supply(() -> refusal(request, browser)).exceptionally(failure -> Optional.of(error(failure)));
    }

    /** Returns a check of whether the request's session still admits it. */
    BooleanSupplier validity(Request request) {
        SingleSignOn.Browser browser = browser(request);
        return () -> admits(browser);
    }

    private Optional<SingleSignOn.Visitor> visitor(SingleSignOn.Browser browser) {
        return sessions.visitor(browser).filter(found -> found.provider().equals(config.provider()));
    }

    private boolean admits(SingleSignOn.Browser browser) {
        return visitor(browser)
                .filter(found -> config.roles().isEmpty() || !Collections.disjoint(found.roles(), config.roles()))
                .isPresent();
    }

    private Optional<Reply> refusal(Request request, SingleSignOn.Browser browser) {
        sessions.catchUp(browser);
        if (admits(browser)) {
            return Optional.empty();
        }
        if (visitor(browser).isPresent()) {
            return Optional.of(uncached(HttpResponseStatus.FORBIDDEN, "Your roles do not allow this."));
        }
        // A script or an image cannot follow a redirect to a login page.
        boolean opensPage = request.method().equals(HttpMethod.GET)
                && request.headers().get(HttpHeaderNames.ACCEPT, "").contains("text/html");
        return Optional.of(
                opensPage
                        ? redirect(sessions.begin(
                                browser, config.provider(), request.target().uri()))
                        : uncached(HttpResponseStatus.UNAUTHORIZED, "Please log in with a browser."));
    }

    void introduce(Request request, HttpHeaders toOrigin) {
        visitor(browser(request))
                .ifPresent(found -> toOrigin.set(USER, HeaderText.of(found.user()))
                        .set(SUBJECT, HeaderText.of(found.subject()))
                        .set(EMAIL, HeaderText.of(found.email()))
                        .set(GROUPS, list(found.groups()))
                        .set(ROLES, list(found.roles())));
    }

    private static String list(List<String> names) {
        return names.stream().map(HeaderText::of).collect(Collectors.joining(","));
    }

    /** The origin has the host by which the request was routed. A hop-by-hop cookie is ignored, since it is gone before {@link #introduce}. */
    private static SingleSignOn.Browser browser(Request request) {
        HttpHeaders headers = request.headers();
        Matcher port = PORT.matcher(headers.get(HttpHeaderNames.HOST, ""));
        return new SingleSignOn.Browser(
                (request.client().secure() ? "https://" : "http://")
                        + request.host()
                        + (port.find() ? port.group() : ""),
                headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderNames.COOKIE, true)
                        ? ""
                        : String.join("; ", headers.getAll(HttpHeaderNames.COOKIE)),
                request.client().address().getAddress().getHostAddress());
    }

    private static Reply redirect(SingleSignOn.Redirect redirect) {
        Reply reply = uncached(HttpResponseStatus.FOUND, "Found.").with(HttpHeaderNames.LOCATION, redirect.location());
        reply.headers().set(HttpHeaderNames.SET_COOKIE, redirect.cookies());
        return reply;
    }

    private static Reply error(Throwable failure) {
        ApiError error = Api.errorOf(failure);
        return uncached(HttpResponseStatus.valueOf(error.code().status()), error.message());
    }

    private static Reply uncached(HttpResponseStatus status, String text) {
        return Reply.of(status, text).with(HttpHeaderNames.CACHE_CONTROL, "no-store");
    }
}
