package meridian.edge.cache;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.edge.http.HeaderLists;
import meridian.edge.request.OwnHeaders;

/**
 * Identifies a stored response, or one slice of it. Keys are sorted by URL first, which purges rely on.
 *
 * @param url host without port, path and query
 * @param context what else determines the request to the origin: scheme, port, route and service
 * @param variant the request headers that Vary names, a line for each
 */
public record CacheKey(String url, String context, String variant, int slice) implements Comparable<CacheKey> {
    private static final Comparator<CacheKey> ORDER = Comparator.comparing(CacheKey::url)
            .thenComparing(CacheKey::context)
            .thenComparing(CacheKey::variant)
            .thenComparingInt(CacheKey::slice);

    /** Their values are case-insensitive. Their order is kept: origins prefer the first of equal weight. */
    private static final Set<String> CASE_INSENSITIVE = Set.of("accept-language", "accept-encoding", "accept-charset");

    /** Their values are not lists, so whitespace around a comma may matter. */
    private static final Set<String> OPAQUE = Set.of("cookie", "authorization");

    /** Sorts before all keys of the URL. */
    static CacheKey first(String url) {
        return new CacheKey(url, "", "", 0);
    }

    /** Without variant and slice. */
    CacheKey primary() {
        return new CacheKey(url, context, "", 0);
    }

    /** Selects a variant (RFC 9111, 4.1). */
    CacheKey select(List<String> varyNames, HttpHeaders request) {
        return new CacheKey(
                url,
                context,
                varyNames.stream().map(name -> line(name, request)).collect(Collectors.joining("\n")),
                0);
    }

    /** With the header's spellings with underscores, which many origins take for the same header. */
    private static String line(String name, HttpHeaders request) {
        List<String> spellings = new OwnHeaders(List.of(name))
                .findIn(request).stream()
                        .map(spelling -> spelling.toString().toLowerCase(Locale.ROOT))
                        .distinct()
                        .toList();
        return name
                + spellings.stream()
                        .map(spelling -> ":" + spelling + "=" + normalized(spelling, request) + "\r")
                        .collect(Collectors.joining());
    }

    private static String normalized(String name, HttpHeaders request) {
        if (OPAQUE.contains(name)) {
            return String.join("\r", request.getAll(name));
        }
        Stream<String> members = HeaderLists.of(request, name).stream();
        return (CASE_INSENSITIVE.contains(name) ? members.map(member -> member.toLowerCase(Locale.ROOT)) : members)
                .collect(Collectors.joining(","));
    }

    /** Whether this is the variant of the request. */
    public boolean isSelectedBy(HttpHeaders request) {
        return select(varyNames(), request).variant.equals(variant);
    }

    /** The names that {@link #select} was given. */
    List<String> varyNames() {
        return Stream.of(variant.split("\n", -1))
                .filter(line -> !line.isEmpty())
                .map(line -> line.split(":", 2)[0])
                .toList();
    }

    public CacheKey withSlice(int number) {
        return new CacheKey(url, context, variant, number);
    }

    /** Estimated bytes of heap. */
    int weight() {
        return url.length() + context.length() + variant.length();
    }

    @Override
    public int compareTo(CacheKey other) {
        return ORDER.compare(this, other);
    }
}
