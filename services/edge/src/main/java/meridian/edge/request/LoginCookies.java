package meridian.edge.request;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.component.SingleSignOn;

/** The cookies of the gateway's own login. Browsers send them to all routes of a site, and no origin may get them. */
public final class LoginCookies {
    private LoginCookies() {}

    public static boolean areIn(HttpHeaders headers) {
        return headers.contains(HttpHeaderNames.COOKIE)
                && headers.getAll(HttpHeaderNames.COOKIE).stream()
                        .anyMatch(cookies -> cookies.contains(SingleSignOn.COOKIE));
    }

    public static void removeFrom(HttpHeaders headers) {
        if (areIn(headers)) {
            keep(headers, Predicate.not(LoginCookies::isOwn));
        }
    }

    public static void removeOthersFrom(HttpHeaders headers) {
        if (areIn(headers)) {
            keep(headers, LoginCookies::isOwn);
        } else {
            headers.remove(HttpHeaderNames.COOKIE);
        }
    }

    private static boolean isOwn(String cookie) {
        return cookie.split("=", 2)[0].contains(SingleSignOn.COOKIE);
    }

    private static void keep(HttpHeaders headers, Predicate<String> wanted) {
        String kept = headers.getAll(HttpHeaderNames.COOKIE).stream()
                .flatMap(cookies -> Stream.of(cookies.split(";", -1)))
                .map(String::strip)
                .filter(wanted)
                .collect(Collectors.joining("; "));
        headers.set(HttpHeaderNames.COOKIE, kept.isEmpty() ? List.of() : List.of(kept));
    }
}
