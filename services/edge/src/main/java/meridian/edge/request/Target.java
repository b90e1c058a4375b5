package meridian.edge.request;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The normalized request target, used for both routing and forwarding, so that gateway and origin see the same.
 *
 * @param host lowercase and without port; empty if the request has none
 * @param path without dot segments or unnecessary escapes
 * @param query the raw query, or empty if there is none
 */
public record Target(String host, String path, Optional<String> query) {
    /** For a malformed request. */
    public static final Target NONE = new Target("", "", Optional.empty());

    private static final String SCHEME_END = "://";
    private static final Pattern SEVERAL_SLASHES = Pattern.compile("//+");
    private static final int ESCAPE_LENGTH = 3;
    private static final int HEX = 16;
    private static final int ASCII_END = 0x80;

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
        return new Target(host, normal(path, slashes), query);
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
        return query.isEmpty() ? path : path + "?" + query.get();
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
        String plain = path.indexOf('%') < 0 ? path : unescaped(path, slashes);
        if (slashes == Slashes.MERGE) {
            if (plain.indexOf('\\') >= 0) {
                throw new IllegalArgumentException("the path has a backslash in it");
            }
            plain = plain.contains("//") ? SEVERAL_SLASHES.matcher(plain).replaceAll("/") : plain;
        }
        return plain.contains("/.") ? withoutDots(plain) : plain;
    }

    /** Decodes only unreserved characters (RFC 3986, 6.2.2.2), and slashes if they are merged. */
    private static String unescaped(String path, Slashes slashes) {
        StringBuilder plain = new StringBuilder(path.length());
        for (int i = 0; i < path.length(); i++) {
            char character = path.charAt(i);
            if (character != '%') {
                plain.append(character);
                continue;
            }
            int escaped = escaped(path, i);
            if (isUnreserved(escaped) || (slashes == Slashes.MERGE && isSlash(escaped))) {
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
