package meridian.edge.cache;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.edge.request.Slashes;
import meridian.edge.request.Target;
import org.jspecify.annotations.Nullable;

/**
 * A request to remove stored responses. URLs are as in {@link CacheKey}, so they match every scheme, port and variant.
 *
 * @param prefixes of URLs; the empty one matches all
 * @param soft whether the responses only become stale
 */
public record Purge(Set<String> urls, Set<String> prefixes, Set<String> tags, boolean soft) {
    public static final Purge ALL = new Purge(Set.of(), Set.of(""), Set.of(), false);

    private static final int CHARACTERS_MAX = 16 << 10;

    public Purge {
        urls = Set.copyOf(urls);
        prefixes = Set.copyOf(prefixes);
        tags = Set.copyOf(tags);
    }

    public static Purge ofUrl(String url) {
        return new Purge(Set.of(url), Set.of(), Set.of(), false);
    }

    public static Purge ofTags(Set<String> tags) {
        return new Purge(Set.of(), Set.of(), tags, false);
    }

    /**
     * From a user's input, where URLs may have a scheme and a port, one that ends with a star is a prefix, and the prefix {@code *} means all.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static Purge parse(List<String> urls, List<String> prefixes, List<String> tags, boolean soft) {
        long characters = Stream.of(urls, prefixes, tags)
                .flatMap(List::stream)
                .mapToLong(text -> text.length() + 1)
                .sum();
        if (characters == 0) {
            throw new IllegalArgumentException("Name a URL, a prefix or a tag to purge.");
        }
        if (characters > CHARACTERS_MAX) {
            throw new IllegalArgumentException(
                    "One purge can name " + CHARACTERS_MAX + " characters at most: split it.");
        }
        for (String tag : tags) {
            if (!tag.matches("[^\\s,]+")) {
                throw new IllegalArgumentException(
                        "'" + tag + "' is not a tag: it is empty, or has a space or a comma.");
            }
        }
        return new Purge(
                urls.stream()
                        .filter(url -> !url.endsWith("*"))
                        .flatMap(Purge::spellings)
                        .collect(Collectors.toSet()),
                Stream.concat(prefixes.stream(), urls.stream().filter(url -> url.endsWith("*")))
                        .flatMap(prefix ->
                                prefix.equals("*") ? Stream.of("") : spellings(prefix.replaceFirst("\\*$", "")))
                        .collect(Collectors.toSet()),
                Set.copyOf(tags),
                soft);
    }

    /** Returns the forms that a URL has in the keys of a cache, with each setting for slashes. */
    static Stream<String> spellings(String url) {
        String absolute = url.matches("(?i)https?://.*") ? url : "http://" + url;
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, escaped(absolute));
        try {
            Target kept = Target.of(request, "", Slashes.KEEP);
            if (kept.host().isEmpty() || kept.host().contains("*")) {
                throw new IllegalArgumentException("it needs a host, as in example.org/path");
            }
            return Stream.of(kept, Target.of(request, "", Slashes.ORIGINAL))
                    .map(CacheRequest::url)
                    .distinct();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + url + "' is not a valid URL: " + e.getMessage() + ".", e);
        }
    }

    /** Escapes spaces and non-ASCII characters, as clients do. */
    private static String escaped(String url) {
        StringBuilder escaped = new StringBuilder();
        for (byte each : url.getBytes(StandardCharsets.UTF_8)) {
            escaped.append(each > ' ' ? String.valueOf((char) each) : "%%%02X".formatted(each));
        }
        return escaped.toString();
    }

    /** Also matches its URLs as routes with these overrides would key them. */
    Purge withKeysOf(Collection<KeyConfig> overrides) {
        Set<String> all = new HashSet<>(urls);
        for (String url : urls) {
            String[] parts = url.split("\\?", 2);
            if (parts.length == 2) {
                overrides.forEach(key -> all.add(key.filter(new Target("", parts[0], Optional.of(parts[1])))
                        .uri()));
            }
        }
        return new Purge(all, prefixes, tags, soft);
    }

    /** @param ofResponse null if they are not known yet, so that any tag may match */
    boolean matches(String url, @Nullable List<String> ofResponse) {
        return urls.contains(url)
                || (!prefixes.isEmpty() && prefixes.stream().anyMatch(url::startsWith))
                || (!tags.isEmpty() && (ofResponse == null || !Collections.disjoint(tags, ofResponse)));
    }
}
