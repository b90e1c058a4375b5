package meridian.edge.request;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The target of a request.
 *
 * @param host lowercase and without port; empty if the request has none
 * @param path the normal form, which routes and guards see: without dot segments or unnecessary escapes
 * @param query the raw query, or empty if there is none
 * @param original the spelling of the path that an origin gets
 */
public record Target(String host, String path, Optional<String> query, String original) {
    /** For a malformed request. */
    public static final Target NONE = new Target("", "", Optional.empty());

    private static final String SCHEME_END = "://";
    private static final Pattern SEVERAL_SLASHES = Pattern.compile("//+");
    private static final Pattern AUTHORITY = Pattern.compile("^//+[^/]*/?");
    private static final int ESCAPE_LENGTH = 3;
    private static final int HEX = 16;
    private static final int ASCII_END = 0x80;

    public Target(String host, String path, Optional<String> query) {
        this(host, path, query, path);
    }

    /** @throws IllegalArgumentException if the target is invalid */
    public static Target of(HttpRequest request, String authority, Slashes slashes) {
        String uri = request.uri();
        if (request.method().equals(HttpMethod.CONNECT)) {
            throw new IllegalArgumentException("CONNECT is not supported");
        }
        if (uri.equals("*")) {
            return new Target(hostOf(authority), "*", Optional.empty());
        }
        if (!uri.startsWith("/")) {
            return absolute(uri, slashes);
        }
        return relative(hostOf(authority), uri, slashes);
    }

    /** The absolute form, which clients send to proxies. It overrides the Host header (RFC 9112, 3.2.2). */
    private static Target absolute(String uri, Slashes slashes) {
        int scheme = uri.indexOf(SCHEME_END);
        if (scheme < 0 || !uri.substring(0, scheme).toLowerCase(Locale.ROOT).matches("https?")) {
            throw new IllegalArgumentException("the target is neither a path nor an HTTP URL");
        }
        int host = scheme + SCHEME_END.length();
        int end = host;
        while (end < uri.length() && "/?".indexOf(uri.charAt(end)) < 0) {
            end++;
        }
        String rest = uri.substring(end);
        return relative(hostOf(uri.substring(host, end)), rest.startsWith("/") ? rest : "/" + rest, slashes);
    }

    private static Target relative(String host, String uri, Slashes slashes) {
        if (uri.indexOf('#') >= 0) {
            throw new IllegalArgumentException("the target has a fragment");
        }
        int question = uri.indexOf('?');
        String path = question < 0 ? uri : uri.substring(0, question);
        Optional<String> query = question < 0 ? Optional.empty() : Optional.of(uri.substring(question + 1));
        String normal = normal(path, slashes);
        // Clients resolve dot segments themselves, so no application depends on getting them.
        boolean isPassedOn = slashes == Slashes.ORIGINAL && !hasDotSegments(unescaped(path, Slashes.KEEP));
        return new Target(host, normal, query, isPassedOn ? path : normal);
    }

    /** Returns this target with the normal form of its path for origins too. */
    public Target normalized() {
        return withPath(path);
    }

    /** Returns this target with one path for routes and origins. */
    public Target withPath(String other) {
        return new Target(host, other, query);
    }

    public Target withQuery(Optional<String> other) {
        return new Target(host, path, other, original);
    }

    /**
     * Returns the paths that servers may take the original for. They differ in whether they decode escaped slashes, take
     * a backslash for a slash, take {@code //host} for a host, merge slashes and resolve dot segments.
     */
    public Set<String> readings() {
        Set<String> readings = new HashSet<>(Set.of(unescaped(original, Slashes.KEEP)));
        List<UnaryOperator<String>> steps = List.of(
                each -> each.replace("%2F", "/"),
                each -> each.replace('\\', '/'),
                each -> each.replace("%5C", "/"),
                each -> AUTHORITY.matcher(each).replaceFirst("/"),
                each -> SEVERAL_SLASHES.matcher(each).replaceAll("/"),
                Target::withoutDots,
                each -> SEVERAL_SLASHES.matcher(each).replaceAll("/"));
        for (UnaryOperator<String> step : steps) {
            readings.addAll(readings.stream().map(step).toList());
        }
        return readings;
    }

    /**
     * Returns this target as a source of parts for another path. It has the original's slashes, unless they hide dot
     * segments, which could lead out of that path.
     */
    public Target withOriginalSlashes() {
        if (original.equals(path)) {
            return this;
        }
        boolean hidesDots = hasDotSegments(unescaped(original, Slashes.MERGE).replace('\\', '/'));
        return hidesDots ? normalized() : withPath(unescaped(original, Slashes.KEEP));
    }

    /**
     * Another normalized path on the same host; the query stays unless the new path has its own.
     *
     * @throws IllegalArgumentException if it is not a path
     */
    public Target at(String uri) {
        Target other = relative(host, uri, Slashes.KEEP);
        return other.query.isPresent() ? other : new Target(host, other.path, query);
    }

    /** Resolves a reference, such as a Location header, against this target; empty if it is invalid. */
    public Optional<Target> resolve(String reference, Slashes slashes) {
        String uri = reference.split("#", 2)[0];
        try {
            if (uri.contains(SCHEME_END) || uri.startsWith("//")) {
                return Optional.of(absolute(uri.startsWith("//") ? "http:" + uri : uri, slashes));
            }
            String base = uri.startsWith("?") || uri.isEmpty() ? path : path.substring(0, path.lastIndexOf('/') + 1);
            return Optional.of(relative(host, uri.startsWith("/") ? uri : base + uri, slashes));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The form that is sent to an origin. */
    public String uri() {
        return query.isEmpty() ? original : original + "?" + query.get();
    }

    private static String hostOf(String authority) {
        if (authority.indexOf('@') >= 0) {
            throw new IllegalArgumentException("the host contains a user name");
        }
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        return (hasPort ? authority.substring(0, colon) : authority).toLowerCase(Locale.ROOT);
    }

    private static String normal(String path, Slashes slashes) {
        String plain = unescaped(path, slashes);
        if (slashes == Slashes.MERGE && plain.indexOf('\\') >= 0) {
            throw new IllegalArgumentException("the path has a backslash in it");
        }
        if (slashes != Slashes.KEEP) {
            plain = plain.replace('\\', '/');
            plain = plain.contains("//") ? SEVERAL_SLASHES.matcher(plain).replaceAll("/") : plain;
        }
        return plain.contains("/.") ? withoutDots(plain) : plain;
    }

    private static boolean hasDotSegments(String path) {
        return path.contains("/.") && !withoutDots(path).equals(path);
    }

    /** Decodes only unreserved characters (RFC 3986, 6.2.2.2), and slashes if they are merged. */
    private static String unescaped(String path, Slashes slashes) {
        if (path.indexOf('%') < 0) {
            return path;
        }
        StringBuilder plain = new StringBuilder(path.length());
        for (int i = 0; i < path.length(); i++) {
            char character = path.charAt(i);
            if (character != '%') {
                plain.append(character);
                continue;
            }
            int escaped = escaped(path, i);
            if (isUnreserved(escaped) || (slashes != Slashes.KEEP && isSlash(escaped))) {
                plain.append((char) escaped);
            } else {
                plain.append(path.substring(i, i + ESCAPE_LENGTH).toUpperCase(Locale.ROOT));
            }
            i += ESCAPE_LENGTH - 1;
        }
        return plain.toString();
    }

    private static boolean isUnreserved(int character) {
        return "-._~".indexOf(character) >= 0 || (character < ASCII_END && Character.isLetterOrDigit(character));
    }

    private static boolean isSlash(int character) {
        return character == '/' || character == '\\';
    }

    private static int escaped(String path, int at) {
        int high = at + 2 < path.length() ? Character.digit(path.charAt(at + 1), HEX) : -1;
        int low = high < 0 ? -1 : Character.digit(path.charAt(at + 2), HEX);
        if (low < 0) {
            throw new IllegalArgumentException("the path has a % without two hexadecimal digits after it");
        }
        int escaped = high * HEX + low;
        if (escaped == 0) {
            throw new IllegalArgumentException("the path has a zero byte in it");
        }
        return escaped;
    }

    /** RFC 3986, 5.2.4; a path cannot escape the root. */
    private static String withoutDots(String path) {
        StringBuilder out = new StringBuilder(path.length());
        int at = 0;
        while (at < path.length()) {
            int next = path.indexOf('/', at + 1);
            int end = next < 0 ? path.length() : next;
            String segment = path.substring(at, end);
            boolean up = segment.equals("/..");
            if (up) {
                out.setLength(Math.max(0, out.lastIndexOf("/")));
            } else if (!segment.equals("/.")) {
                out.append(segment);
            }
            if (next < 0 && (up || segment.equals("/."))) {
                out.append('/');
            }
            at = end;
        }
        return out.toString();
    }
}
