package meridian.edge.route;

import com.google.re2j.Matcher;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.edge.request.Target;
import meridian.server.Regexes;

/**
 * The paths that a route matches: {@code /a}, {@code /a/*} (also {@code /a} itself), {@code /users/{id}/posts}, or
 * {@code ~} and a regular expression for the whole path.
 *
 * @param segments the path segments; a name in braces matches any non-empty text
 * @param open whether more segments may follow
 */
record PathPattern(String text, List<String> segments, boolean open, Optional<com.google.re2j.Pattern> regex) {
    /** The capture name of the wildcard, without its leading slash. */
    static final String REST = "rest";

    private static final String OPEN_END = "/*";
    private static final Target ROOT = new Target("", "/", Optional.empty());
    private static final Pattern UNWRITABLE = Pattern.compile("[^!-~]+");
    private static final Pattern PARAMETER = Pattern.compile("\\{([a-zA-Z][a-zA-Z0-9-]*)}");

    static final PathPattern ANY = parse(OPEN_END);

    static PathPattern parse(String text) {
        if (text.startsWith("~ ")) {
            // As in nginx.
            return parse("~" + text.substring(1).strip());
        }
        if (text.startsWith("~")) {
            return new PathPattern(text, List.of(), false, Optional.of(regex(text)));
        }
        boolean open = text.endsWith(OPEN_END);
        String closed = open ? text.substring(0, text.length() - OPEN_END.length()) : text;
        if (!text.startsWith("/") || closed.indexOf('*') >= 0 || closed.indexOf('?') >= 0) {
            throw new IllegalArgumentException("path '" + text
                    + "' is neither like /a, /a/* or /users/{id} nor a regular expression like ~/a.*[.]jpg:"
                    + " write one of these");
        }
        List<String> segments = new ArrayList<>();
        for (String segment :
                closed.isEmpty() ? new String[0] : closed.substring(1).split("/", -1)) {
            segments.add(segment(segment, text));
        }
        PathPattern pattern = new PathPattern(text, List.copyOf(segments), open, Optional.empty());
        if (pattern.names().size()
                < segments.stream().filter(PathPattern::isParameter).count() + (open ? 1 : 0)) {
            throw new IllegalArgumentException("path '" + text + "' uses a name twice ('" + REST
                    + "' is what stands for the star): rename one of them");
        }
        return pattern;
    }

    private static com.google.re2j.Pattern regex(String text) {
        if (text.startsWith("~\\")) {
            throw new IllegalArgumentException("path '" + text
                    + "' never matches, because the whole path must and that begins with a slash: write ~.*"
                    + text.substring(1));
        }
        try {
            return Regexes.compile(text.substring(1));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("path '" + text + "' is not a regular expression: " + e.getMessage(), e);
        }
    }

    /** Normalized like request paths. */
    private static String segment(String segment, String text) {
        if (PARAMETER.matcher(segment).matches()) {
            return segment;
        }
        if (segment.indexOf('{') >= 0 || segment.indexOf('}') >= 0) {
            throw new IllegalArgumentException("path '" + text + "': '" + segment
                    + "' must be a name in braces or have none: take a regular expression for parts of a segment");
        }
        String escaped = UNWRITABLE
                .matcher(segment)
                .replaceAll(it ->
                        URLEncoder.encode(it.group(), StandardCharsets.UTF_8).replace("+", "%20"));
        String normal = ROOT.at("/" + escaped).path();
        if (normal.length() == 1 && !segment.isEmpty()) {
            throw new IllegalArgumentException("path '" + text + "' has dots as a segment, which no request has");
        }
        return normal.substring(1);
    }

    static boolean isParameter(String segment) {
        return segment.startsWith("{");
    }

    boolean takes(String path) {
        if (regex.isPresent()) {
            return regex.get().matcher(path).matches();
        }
        return end(path) >= 0;
    }

    /** Where the segments end in the path, or -1 if it does not match. */
    private int end(String path) {
        int at = 0;
        for (String segment : segments) {
            int end = path.startsWith("/", at) ? segmentEnd(path, at + 1) : -1;
            if (end < 0
                    || !(isParameter(segment)
                            ? end > at + 1
                            : path.substring(at + 1, end).equals(segment))) {
                return -1;
            }
            at = end;
        }
        return open || at == path.length() ? at : -1;
    }

    static int segmentEnd(String path, int from) {
        int slash = path.indexOf('/', from);
        return slash < 0 ? path.length() : slash;
    }

    /** The names that {@link #captured} accepts. */
    Set<String> names() {
        Set<String> names = new LinkedHashSet<>();
        if (regex.isPresent()) {
            names.addAll(regex.get().namedGroups().keySet());
            int groups = regex.get().matcher("").groupCount();
            IntStream.rangeClosed(1, groups).mapToObj(String::valueOf).forEach(names::add);
            return names;
        }
        segments.stream().filter(PathPattern::isParameter).forEach(it -> names.add(name(it)));
        if (open) {
            names.add(REST);
        }
        return names;
    }

    private static String name(String parameter) {
        return parameter.substring(1, parameter.length() - 1);
    }

    /** The value of a capture; the pattern must match the path. */
    String captured(String path, String name) {
        if (regex.isPresent()) {
            return group(regex.get().matcher(path), name);
        }
        int at = 0;
        for (String segment : segments) {
            int end = segmentEnd(path, at + 1);
            if (isParameter(segment) && name(segment).equals(name)) {
                return path.substring(at + 1, end);
            }
            at = end;
        }
        return path.substring(Math.min(at + 1, path.length()));
    }

    private static String group(Matcher matcher, String name) {
        if (!matcher.matches()) {
            return "";
        }
        String group = Character.isDigit(name.charAt(0)) ? matcher.group(Integer.parseInt(name)) : matcher.group(name);
        return group == null ? "" : group;
    }
}
