package meridian.registry.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.registry.catalog.RegistryException;
import meridian.server.Regexes;

/** Parses the parameter {@code filter}. A selector that passes through a list matches if any element does. */
final class Filter {
    private static final int TOKENS_MAX = 256;

    private static final Pattern TOKEN =
            Pattern.compile("\\G\\s*+(\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`|==|!=|[()\\[\\]]|[\\w./-]++)");

    /** Fields that a response may omit, or whose keys are the user's. */
    private static final Pattern OPTIONAL = Pattern.compile(".*(Meta|TaggedAddresses|Kind)");

    private final Deque<String> tokens = new ArrayDeque<>();
    private final Runnable step;

    private Filter(Runnable step) {
        this.step = step;
    }

    /** @param step is called before each comparison, and may throw to end a long evaluation */
    static Predicate<JsonNode> parse(String expression, Runnable step) {
        Filter filter = new Filter(step);
        Matcher token = TOKEN.matcher(expression);
        int end = 0;
        while (filter.tokens.size() < TOKENS_MAX && token.find()) {
            filter.tokens.add(token.group(1));
            end = token.end();
        }
        require(expression.substring(end).isBlank(), "it is too long, or invalid at position " + end);
        Predicate<JsonNode> parsed = filter.tokens.isEmpty() ? _ -> true : filter.or();
        require(filter.tokens.isEmpty(), "unexpected " + filter.tokens.peek());
        return parsed;
    }

    private Predicate<JsonNode> or() {
        Predicate<JsonNode> left = and();
        return accept("or") ? left.or(or()) : left;
    }

    private Predicate<JsonNode> and() {
        Predicate<JsonNode> left = not();
        return accept("and") ? left.and(and()) : left;
    }

    private Predicate<JsonNode> not() {
        if (accept("not")) {
            return not().negate();
        }
        if (accept("(")) {
            Predicate<JsonNode> inner = or();
            require(accept(")"), "expected )");
            return inner;
        }
        return comparison();
    }

    private Predicate<JsonNode> comparison() {
        String first = next();
        List<String> path = selector(first);
        boolean negated = accept("not");
        String operator = next();
        return switch (operator) {
            case "in" -> any(selector(next()), contains(value(first)), negated);
            case "contains" -> any(path, contains(value(next())), negated);
            case "matches" -> any(path, matches(value(next())), negated);
            case "==", "!=" -> any(path, isEqualTo(value(next())), negated != operator.equals("!="));
            case "is" -> {
                boolean isNot = accept("not");
                require(accept("empty"), "expected empty");
                yield any(path, json -> json.isEmpty() && json.asText("").isEmpty(), isNot);
            }
            default -> throw invalid("unknown operator " + operator);
        };
    }

    private List<String> selector(String first) {
        List<String> path = new ArrayList<>(List.of(first.split("\\.", -1)));
        while (accept("[")) {
            path.add(value(next()));
            require(accept("]"), "expected ]");
            if (!tokens.isEmpty() && tokens.getFirst().startsWith(".")) {
                path.addAll(List.of(next().substring(1).split("\\.", -1)));
            }
        }
        return path;
    }

    private Predicate<JsonNode> any(List<String> path, Predicate<JsonNode> test, boolean negated) {
        return json -> any(json, path, false, negated ? test.negate() : test);
    }

    private boolean any(JsonNode json, List<String> path, boolean optional, Predicate<JsonNode> test) {
        if (path.isEmpty() || json.isMissingNode()) {
            step.run();
            return test.test(json);
        }
        if (json.isArray()) {
            return json.valueStream().anyMatch(each -> any(each, path, optional, test));
        }
        String field = path.getFirst();
        boolean mayLack = optional || OPTIONAL.matcher(field).matches();
        if (!mayLack && !json.has(field)) {
            throw invalid("Selector \"" + field + "\" is not valid");
        }
        return any(json.path(field), path.subList(1, path.size()), mayLack, test);
    }

    private static Predicate<JsonNode> isEqualTo(String value) {
        return json -> json.asText("").equals(value);
    }

    private static Predicate<JsonNode> contains(String value) {
        return json -> json.isArray()
                ? json.valueStream().anyMatch(isEqualTo(value))
                : json.has(value) || json.asText("").contains(value);
    }

    /** RE2 takes linear time, and has the syntax of Consul's patterns. */
    private static Predicate<JsonNode> matches(String regex) {
        try {
            com.google.re2j.Pattern pattern = Regexes.compile(regex);
            return json -> pattern.matcher(json.asText("")).find();
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static String value(String token) {
        return switch (token.charAt(0)) {
            case '"' -> token.substring(1, token.length() - 1).replaceAll("\\\\([\"\\\\])", "$1");
            case '`' -> token.substring(1, token.length() - 1);
            default -> token;
        };
    }

    private boolean accept(String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }

    private String next() {
        require(!tokens.isEmpty(), "it is incomplete");
        return tokens.remove();
    }

    private static void require(boolean condition, String error) {
        if (!condition) {
            throw invalid(error);
        }
    }

    private static RegistryException invalid(String error) {
        return RegistryException.invalid("Invalid filter: " + error + ".");
    }
}
