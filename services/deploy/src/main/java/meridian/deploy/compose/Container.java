package meridian.deploy.compose;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A service of a Compose file, whose variables have been substituted. */
final class Container {
    private static final int NAME_LENGTH_MAX = 20;

    /** A variable with such a name may have a host without a port. Others, such as DB_TYPE=postgres, only look like one. */
    private static final Pattern HOST_VARIABLE =
            Pattern.compile("(?i).*(HOST|HOSTS|HOSTNAME|SERVER|SERVERS|ADDR|ADDRESS|ENDPOINT|SEEDS|URL|URI)");

    private static final Pattern WORD =
            Pattern.compile("(?s)(?:'[^']*'|\"(?:\\\\.|[^\"\\\\])*+\"|\\\\.|[^\\s'\"\\\\])++");
    private static final Pattern QUOTING = Pattern.compile("(?s)'([^']*)'|\"((?:\\\\.|[^\"\\\\])*+)\"|\\\\(.)");

    /** Its name in the Compose file. */
    final String key;

    /** Its name in the application file. */
    final String name;

    final JsonNode keys;
    final Map<String, String> env = new LinkedHashMap<>();

    /** The value of its key {@code links}. */
    final Map<String, String> links = new LinkedHashMap<>();

    /** The texts besides its variables in which it may name another service: its commands, and its small files. */
    final List<String> texts = new ArrayList<>();

    /** Matches one of its names as the host of a URL or an address. The groups are the name and a port. */
    private final Pattern address;

    private final Set<String> hostNames = new LinkedHashSet<>();

    Container(String key, JsonNode keys) {
        this.key = key;
        this.name = nameFor(key, NAME_LENGTH_MAX);
        this.keys = keys;
        hostNames.add(key);
        Stream.of("container_name", "hostname").forEach(each -> hostNames.addAll(list(keys.path(each))));
        keys.path("networks").forEach(network -> hostNames.addAll(list(network.path("aliases"))));
        String names = hostNames.stream().map(Pattern::quote).collect(Collectors.joining("|"));
        this.address = Pattern.compile(
                "(?:(?<=://|@|(?i:host|server)=)|(?<![\\w./:-])(?=(?:%1$s):\\d))(%1$s)(?![\\w.-]|:[^\\s/]*@|://)(?::(\\d{1,5}))?"
                        .formatted(names));
        texts.addAll(words("entrypoint"));
        texts.addAll(words("command"));
    }

    /** Returns a name of lower-case letters, digits and dashes. */
    static String nameFor(String text, int lengthMax) {
        String plain =
                text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceFirst("^-", "");
        plain = plain.matches("[a-z].*") ? plain : "x" + plain;
        // Long names usually begin with the application's, and differ at their end.
        while (plain.length() > lengthMax && plain.matches("[^-]*-[a-z].*")) {
            plain = plain.substring(plain.indexOf('-') + 1);
        }
        return plain.substring(0, Math.min(plain.length(), lengthMax)).replaceFirst("-$", "");
    }

    /** Returns the values of a key that may have one or a list. */
    static List<String> list(JsonNode value) {
        if (value.isValueNode()) {
            return value.isNull() ? List.of() : List.of(value.asText());
        }
        return value.valueStream().map(JsonNode::asText).toList();
    }

    /** Returns its image with the registry that Docker assumes. */
    String image() {
        String image = keys.path("image").asText("");
        if (image.isEmpty() || image.matches("(localhost|[^/]*[.:][^/]*)/.*")) {
            return image;
        }
        return (image.contains("/") ? "docker.io/" : "docker.io/library/") + image;
    }

    /** Returns a command, which Compose splits as a shell does if it is a text. */
    List<String> words(String key) {
        JsonNode value = keys.path(key);
        if (!value.isTextual()) {
            return list(value);
        }
        return WORD.matcher(value.asText())
                .results()
                .map(word -> QUOTING.matcher(word.group()).replaceAll(part -> Matcher.quoteReplacement(unquoted(part))))
                .toList();
    }

    private static String unquoted(MatchResult part) {
        if (part.group(2) != null) {
            return part.group(2).replaceAll("\\\\([\"\\\\$`])", "$1");
        }
        return part.group(1) != null ? part.group(1) : part.group(3);
    }

    /** Returns the conditions of the services that it depends on, by their keys. */
    Map<String, String> dependencies() {
        Map<String, String> conditions = new LinkedHashMap<>();
        JsonNode declared = keys.path("depends_on");
        if (declared.isObject()) {
            declared.forEachEntry((other, more) ->
                    conditions.put(other, more.path("condition").asText("")));
        } else {
            list(declared).forEach(other -> conditions.put(other, ""));
        }
        return conditions;
    }

    /** Returns whether a variable has nothing but one of its names. */
    boolean isHostIn(String variable, String value) {
        return hostNames.contains(value) && HOST_VARIABLE.matcher(variable).matches();
    }

    /** Returns whether a value is one of its names, whatever that means. */
    boolean isCalled(String value) {
        return hostNames.contains(value);
    }

    Matcher addressesIn(String text) {
        return address.matcher(text);
    }

    /** Returns whether another's variables, commands or files have its address. */
    boolean isNamedBy(Container other) {
        return other.env.entrySet().stream().anyMatch(each -> isHostIn(each.getKey(), each.getValue()))
                || !portsNamedBy(other).isEmpty();
    }

    /** Returns its key, and those of its further names that another's variables, commands or files have. */
    List<String> namesUsedBy(Container other) {
        String all = other.env.values() + " " + other.texts;
        return hostNames.stream()
                .filter(each -> each.equals(key) || all.contains(each))
                .toList();
    }

    /** Returns the port of each of its addresses that another has; 0 for an address without one. */
    List<Integer> portsNamedBy(Container other) {
        return Stream.concat(other.env.values().stream(), other.texts.stream())
                .flatMap(text -> addressesIn(text).results())
                .map(found -> found.group(2) == null ? 0 : Integer.parseInt(found.group(2)))
                .toList();
    }

    /** Replaces its names in the addresses of a text by the one that it has in the application. */
    String renameIn(String text) {
        return addressesIn(text).replaceAll(found -> name + (found.group(2) == null ? "" : ":" + found.group(2)));
    }
}
