package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.edge.http.HeaderLists;

/**
 * The cache directives of a response: those of Surrogate-Control, else of CDN-Cache-Control (RFC 9213), else of
 * Cache-Control. Of repeated directives the first counts.
 *
 * @param directives arguments by lower-case name
 * @param isTargeted whether they come from one of the first two headers, which also override Expires
 */
record CacheControl(Map<String, String> directives, boolean isTargeted) {
    /** The device token that a Surrogate-Control directive may be targeted to. */
    static final String DEVICE = "meridian";

    private static final String CDN_CACHE_CONTROL = "cdn-cache-control";
    /** RFC 9111, 1.2.2. */
    private static final long SECONDS_MAX = 1L << 31;

    private static final Pattern SECONDS = Pattern.compile("0*(\\d{1,10})(\\d*)");
    /** A member of a structured dictionary (RFC 9651), without parameters. */
    private static final Pattern STRUCTURED =
            Pattern.compile("max-age=\\d+|(?!max-age\\b)[a-z*][a-z0-9_.*-]*(=\\S.*)?");

    static CacheControl of(HttpHeaders headers) {
        List<String> surrogate = Stream.concat(
                        targetedTo(HeaderLists.of(headers, CachedResponse.SURROGATE_CONTROL), ";" + DEVICE),
                        HeaderLists.of(headers, CachedResponse.SURROGATE_CONTROL).stream()
                                .filter(directive -> !directive.contains(";") && !directive.startsWith("content=")))
                .toList();
        CacheControl standard = parse(HeaderLists.of(headers, HttpHeaderNames.CACHE_CONTROL), false);
        // As at Fastly, private takes precedence: origins often add Surrogate-Control to all responses.
        if (!surrogate.isEmpty() && !standard.has("private")) {
            return parse(surrogate, true);
        }
        List<String> cdn = HeaderLists.of(headers, CDN_CACHE_CONTROL).stream()
                .map(member -> member.split(";", 2)[0])
                .toList();
        // A field that is empty or invalid is ignored (RFC 9213, 2.1).
        return !cdn.isEmpty() && cdn.stream().allMatch(STRUCTURED.asMatchPredicate()) ? parse(cdn, true) : standard;
    }

    private static Stream<String> targetedTo(List<String> directives, String suffix) {
        return directives.stream()
                .filter(directive -> directive.endsWith(suffix))
                .map(directive -> directive.substring(0, directive.length() - suffix.length()));
    }

    private static CacheControl parse(List<String> members, boolean isTargeted) {
        Map<String, String> directives = new HashMap<>();
        for (String member : members) {
            String[] parts = member.split("=", 2);
            directives.putIfAbsent(
                    parts[0].strip().toLowerCase(Locale.ROOT), parts.length == 1 ? "" : parts[1].replace("\"", ""));
        }
        return new CacheControl(directives, isTargeted);
    }

    boolean has(String directive) {
        return directives.containsKey(directive);
    }

    /** An invalid argument counts as 0. */
    Optional<Duration> duration(String directive) {
        return Optional.ofNullable(directives.get(directive))
                .map(text -> seconds(text).orElse(Duration.ZERO));
    }

    /** Parses delta-seconds. */
    static Optional<Duration> seconds(String text) {
        Matcher digits = SECONDS.matcher(text);
        if (!digits.matches()) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofSeconds(
                digits.group(2).isEmpty() ? Math.min(Long.parseLong(digits.group(1)), SECONDS_MAX) : SECONDS_MAX));
    }
}
