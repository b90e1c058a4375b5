package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.edge.http.HeaderLists;
import meridian.server.HttpDate;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/**
 * A route's cache settings, and the decision whether a response may be stored (RFC 9111, 3 and 4.2).
 *
 * @param ttl overrides the origin's lifetime of successful responses
 * @param defaultTtl for successful responses without an explicit lifetime; otherwise it is heuristic
 * @param negativeTtl as above, for 404 and 410
 * @param compress whether the gateway compresses stored responses, and requests them uncompressed
 * @param stripCookies whether cacheable requests reach the origin without cookies
 */
public record CachePolicy(
        Optional<Duration> ttl,
        Optional<Duration> defaultTtl,
        Optional<Duration> negativeTtl,
        Duration staleWhileRevalidate,
        Duration staleIfError,
        boolean compress,
        boolean stripCookies,
        KeyConfig key) {
    /** RFC 9110, 15.1. */
    private static final Set<Integer> HEURISTICALLY_CACHEABLE =
            Set.of(200, 203, 204, 300, 301, 308, 404, 405, 410, 414, 501);

    private static final Set<Integer> SUCCESSFUL = Set.of(200, 203, 204, 300, 301, 308);
    private static final Set<Integer> NEGATIVE = Set.of(404, 410);
    /** They depend on request headers that are not in the key. */
    private static final Set<Integer> NEVER_STORED = Set.of(206, 304, 412, 416, 428, 429, 431, 511);

    /** The heuristic lifetime is the time since the last modification divided by this (RFC 9111, 4.2.2). */
    private static final int HEURISTIC_DIVISOR = 10;

    private static final Duration HEURISTIC_MAX = Duration.ofDays(1);

    /** The result of {@link #evaluate}. */
    sealed interface Verdict {}

    record Storable(Freshness freshness) implements Verdict {}

    /** @param reason a token for Cache-Status */
    record NotStorable(String reason) implements Verdict {}

    public static CachePolicy read(Fields fields) {
        return new CachePolicy(
                fields.optional("ttl", Kinds.DURATION, "The lifetime of successful responses; overrides the origin's."),
                fields.optional(
                        "default-ttl",
                        Kinds.DURATION,
                        "The lifetime of successful responses that state none; by default a tenth of the time since Last-Modified."),
                fields.optional(
                        "negative-ttl", Kinds.DURATION, "The lifetime of 404 and 410 responses that state none."),
                fields.value(
                        "stale-while-revalidate",
                        Kinds.PERIOD_OR_NONE,
                        "0s",
                        "How long a stale response is served while it is revalidated, unless it states that itself."),
                fields.value(
                        "stale-if-error",
                        Kinds.PERIOD_OR_NONE,
                        "10s",
                        "How long a stale response is served if the origin fails, unless it states that itself."),
                fields.value(
                        "compress", Kinds.YES_OR_NO, "true", "Compresses stored text with Brotli, Zstandard or gzip."),
                fields.value(
                        "strip-cookies",
                        Kinds.YES_OR_NO,
                        "false",
                        "Removes cookies from GET and HEAD requests, so that all clients share responses."),
                fields.group("key", KeyConfig::read, "Overrides of the cache key."));
    }

    /**
     * @param request the credentials of the request
     * @param requested when the request was sent, in Unix milliseconds
     */
    Verdict evaluate(int status, HttpHeaders headers, Audience request, long requested, long now) {
        CacheControl control = CacheControl.of(headers);
        Optional<String> prohibition = prohibition(status, headers, control);
        if (prohibition.isPresent()) {
            return new NotStorable(prohibition.get());
        }
        long date = date(headers, HttpHeaderNames.DATE).orElse(now);
        Optional<Duration> explicit = explicitLifetime(headers, control, date);
        if (explicit.isEmpty() && !HEURISTICALLY_CACHEABLE.contains(status) && !control.has("public")) {
            return new NotStorable("status");
        }
        Audience audience = audience(control, explicit);
        if (!audience.includes(request)) {
            return new NotStorable(request.detail());
        }
        Duration lifetime = control.has("no-cache")
                ? Duration.ZERO
                : ttl.filter(_ -> SUCCESSFUL.contains(status))
                        .or(() -> explicit)
                        .orElseGet(() -> implicitLifetime(status, headers, date));
        long created = now - initialAge(headers, date, requested, now);
        Freshness freshness = new Freshness(
                created,
                created + lifetime.toMillis(),
                staleWindow(control, "stale-while-revalidate", staleWhileRevalidate, lifetime),
                staleWindow(control, "stale-if-error", staleIfError, lifetime),
                audience);
        boolean hasValidator =
                headers.contains(HttpHeaderNames.ETAG) || headers.contains(HttpHeaderNames.LAST_MODIFIED);
        return hasValidator || freshness.allowsStaleWhileRevalidate(now) || freshness.allowsStaleIfError(now)
                ? new Storable(freshness)
                : new NotStorable(control.has("no-cache") ? "no-cache" : "no-lifetime");
    }

    /** No setting overrides these. */
    private static Optional<String> prohibition(int status, HttpHeaders headers, CacheControl control) {
        boolean isUnknown = HttpResponseStatus.valueOf(status).reasonPhrase().endsWith(")");
        if (NEVER_STORED.contains(status) || (isUnknown && control.has("must-understand"))) {
            return Optional.of("status");
        }
        if (headers.contains(HttpHeaderNames.SET_COOKIE)) {
            return Optional.of("set-cookie");
        }
        if (HeaderLists.of(headers, HttpHeaderNames.VARY).contains("*")) {
            return Optional.of("vary-star");
        }
        return Stream.of("no-store", "private").filter(control::has).findFirst();
    }

    private static Optional<Duration> explicitLifetime(HttpHeaders headers, CacheControl control, long date) {
        return control.duration("s-maxage")
                .or(() -> control.duration("max-age"))
                .or(() -> {
                    if (control.isTargeted() || !headers.contains(HttpHeaderNames.EXPIRES)) {
                        return Optional.empty();
                    }
                    return Optional.of(
                            Duration.ofMillis(Math.max(0, expires(headers).orElse(date) - date)));
                });
    }

    /** Empty if it is repeated or malformed, which means that the response has expired (RFC 9111, 5.3). */
    private static OptionalLong expires(HttpHeaders headers) {
        String text = String.join(",", headers.getAll(HttpHeaderNames.EXPIRES));
        return HttpDate.isWellFormed(text) ? HttpDate.parse(text) : OptionalLong.empty();
    }

    private Duration implicitLifetime(int status, HttpHeaders headers, long date) {
        return negativeTtl
                .filter(_ -> NEGATIVE.contains(status))
                .or(() -> defaultTtl.filter(_ -> SUCCESSFUL.contains(status)))
                .orElseGet(() -> Duration.ofMillis(Math.clamp(
                        (date - date(headers, HttpHeaderNames.LAST_MODIFIED).orElse(date)) / HEURISTIC_DIVISOR,
                        0,
                        HEURISTIC_MAX.toMillis())));
    }

    /**
     * Only the origin can declare a response the same for clients with credentials. {@code max-age=0} does not: with
     * it, frameworks mark pages that are personal. Nor does {@code public} alone if the lifetime is the route's: the origin expects to be asked again.
     */
    private Audience audience(CacheControl control, Optional<Duration> explicit) {
        boolean hasLifetime = explicit.filter(Duration::isPositive).isPresent() && !control.has("no-cache");
        boolean hasRoutesLifetime =
                !control.has("no-cache") && (ttl.isPresent() || (defaultTtl.isPresent() && explicit.isEmpty()));
        if ((control.has("public") && (hasLifetime || !hasRoutesLifetime))
                || (hasLifetime && (control.has("s-maxage") || control.has("must-revalidate")))) {
            return Audience.AUTHORIZED;
        }
        return hasLifetime ? Audience.COOKIES : Audience.ANONYMOUS;
    }

    /** In milliseconds (RFC 9111, 4.2.3). Only the first Age counts, and only if it is valid (5.1). */
    private static long initialAge(HttpHeaders headers, long date, long requested, long now) {
        Duration age = HeaderLists.of(headers, HttpHeaderNames.AGE).stream()
                .findFirst()
                .flatMap(CacheControl::seconds)
                .orElse(Duration.ZERO);
        // Date has whole seconds, so a fraction is no evidence of age.
        long apparent = TimeUnit.SECONDS.toMillis(TimeUnit.MILLISECONDS.toSeconds(now - date));
        return Math.max(apparent, age.toMillis() + Math.max(0, now - requested));
    }

    private static long staleWindow(CacheControl control, String directive, Duration configured, Duration lifetime) {
        if (control.has("no-cache") || control.has("must-revalidate") || control.has("proxy-revalidate")) {
            return 0;
        }
        // s-maxage implies proxy-revalidate, but origins combine it with these directives and mean them.
        return control.duration(directive)
                .orElse(lifetime.isZero() || control.has("s-maxage") ? Duration.ZERO : configured)
                .toMillis();
    }

    private static OptionalLong date(HttpHeaders headers, CharSequence name) {
        return HttpDate.parse(headers.get(name));
    }

    /** The request headers that select among the responses of one URL, sorted. */
    List<String> varyNames(HttpHeaders response) {
        return Stream.concat(HeaderLists.of(response, HttpHeaderNames.VARY).stream(), key.headers().stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> !compress || !HttpHeaderNames.ACCEPT_ENCODING.contentEquals(name))
                .distinct()
                .sorted()
                .toList();
    }
}
