package meridian.deploy.compose;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Substitutes the variables of a Compose file. A credential becomes {@code $(NAME)}, the reference to a secret, so that it stays out
 * of the application file. The variables that Coolify's templates leave to their platform get values too.
 */
final class Variables {
    /** Its groups are the kind, the name of a service, and a port. */
    static final Pattern ADDRESS = Pattern.compile("SERVICE_(URL|FQDN)_(.+?)(?:_(\\d{1,5}))?");

    private static final Pattern RANDOM = Pattern.compile(
            "SERVICE_(PASSWORD|PASSWORDWITHSYMBOLS|USER|LOWERCASEUSER|HEX|BASE64|REALBASE64)(?:_(32|64|128))?_.+");

    private static final Pattern CREDENTIAL = Pattern.compile("(?i).*(PASS|PWD|SECRET|TOKEN|KEY|SALT|CREDENTIAL).*");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");
    private static final Pattern BRACED = Pattern.compile("(?s)([A-Za-z_]\\w*)(?:(:?)([-?+])(.*))?");
    private static final Pattern DEFAULT = Pattern.compile("\\$\\{(\\w+):?-([^${}\\\\]*)}");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export +)?([\\w.-]+) *= *(.*)");
    private static final int USER_LENGTH = 16;
    private static final int RANDOM_LENGTH = 32;

    /** The lengths of the secrets that the cluster generates, by name. */
    final Map<String, Integer> generated = new TreeMap<>();

    /** The secrets that the user must set. */
    final Set<String> secrets = new TreeSet<>();

    /** Those that have no value and no default, and so are empty. */
    final Set<String> unset = new TreeSet<>();

    private final Map<String, String> values = new HashMap<>();
    private final Map<String, String> valuesOfSecrets = new HashMap<>();
    private final Map<String, String> defaults = new HashMap<>();
    private final Function<String, String> urlOf;

    /** @param urlOf returns the public URL for a name of Coolify's */
    Variables(Map<String, String> values, Function<String, String> urlOf) {
        this.urlOf = urlOf;
        values.forEach((name, value) -> this.values.put(name, resolve(name, value)));
    }

    /** In a template of Coolify's, a variable's default also applies where it is not repeated. */
    void shareDefaultsIn(String compose) {
        if (ADDRESS.matcher(compose).find() || RANDOM.matcher(compose).find()) {
            DEFAULT.matcher(compose).results().forEach(found -> defaults.putIfAbsent(found.group(1), found.group(2)));
        }
    }

    /** Parses a file such as {@code .env}. */
    static Map<String, String> parse(String text) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : text.lines().toList()) {
            Matcher parts = ASSIGNMENT.matcher(line.strip());
            if (parts.matches()) {
                String value = parts.group(2);
                Matcher quoted = Pattern.compile("(['\"])(.*)\\1( +#.*)?").matcher(value);
                if (!quoted.matches()) {
                    values.put(parts.group(1), value.replaceFirst(" +#.*", ""));
                } else {
                    values.put(
                            parts.group(1),
                            quoted.group(1).equals("'") ? quoted.group(2).replace("$", "$$") : quoted.group(2));
                }
            }
        }
        return values;
    }

    /** Returns the value of a variable in a file such as {@code .env}, or a reference if it is a credential. */
    String resolve(String name, String value) {
        if (!isCredential(name, value) || value.matches("\\$\\{?\\w+}?")) {
            return substitute(value);
        }
        // Two files may have different values under one name.
        String unique = name;
        for (int number = 2;
                !valuesOfSecrets.computeIfAbsent(unique, _ -> value).equals(value);
                number++) {
            unique = name + "_" + number;
        }
        return secret(unique);
    }

    static boolean isCredential(String name, String value) {
        return CREDENTIAL.matcher(name).matches() && !value.matches("(?i)|true|false");
    }

    String secret(String name) {
        secrets.add(name);
        return "$(" + name + ")";
    }

    String substitute(String text) {
        StringBuilder result = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            Matcher name = NAME.matcher(text).region(Math.min(at + 1, text.length()), text.length());
            if (text.startsWith("$$", at)) {
                result.append('$');
                at += 2;
            } else if (text.startsWith("${", at)) {
                int end = closingBrace(text, at);
                result.append(evaluate(text.substring(at + 2, end)));
                at = end + 1;
            } else if (text.charAt(at) == '$' && name.lookingAt()) {
                result.append(evaluate(name.group()));
                at = name.end();
            } else {
                result.append(text.charAt(at++));
            }
        }
        return result.toString();
    }

    private static int closingBrace(String text, int start) {
        int depth = 0;
        for (int at = start; at < text.length(); at++) {
            if (text.charAt(at) == '{') {
                depth++;
            } else if (text.charAt(at) == '}' && --depth == 0) {
                return at;
            }
        }
        throw new IllegalArgumentException("a } is missing in " + text);
    }

    private String evaluate(String expression) {
        Matcher parts = BRACED.matcher(expression);
        if (!parts.matches()) {
            throw new IllegalArgumentException("${" + expression + "} is not a variable; write $$ for a dollar sign");
        }
        String name = parts.group(1);
        String operator = parts.group(3) == null ? "" : parts.group(3);
        String value = find(name);
        if (value != null && !(value.isEmpty() && ":".equals(parts.group(2)))) {
            return operator.equals("+") ? substitute(parts.group(4)) : value;
        }
        return switch (operator) {
            case "-" -> substitute(parts.group(4));
            case "?" -> secret(name);
            case "+" -> "";
            default -> {
                if (value == null && !defaults.containsKey(name)) {
                    unset.add(name);
                }
                yield defaults.getOrDefault(name, "");
            }
        };
    }

    @Nullable
    String find(String name) {
        String value = values.get(name);
        if (value != null) {
            return value;
        }
        Matcher address = ADDRESS.matcher(name);
        if (address.matches()) {
            String url = urlOf.apply(address.group(2));
            return address.group(1).equals("URL") ? url : url.substring(url.indexOf("://") + "://".length());
        }
        Matcher random = RANDOM.matcher(name);
        return random.matches() ? generate(name, random.group(1), random.group(2)) : null;
    }

    private String generate(String name, String kind, @Nullable String size) {
        int length = size == null ? RANDOM_LENGTH : Integer.parseInt(size);
        String padding = "";
        if (kind.equals("REALBASE64")) {
            // Hexadecimal digits are valid Base64. With this ending they decode to so many bytes.
            padding = length % 3 == 1 ? "A==" : "A=";
            length = length / 3 * 4 + length % 3;
        }
        generated.put(name, kind.endsWith("USER") ? USER_LENGTH : length);
        return "$(" + name + ")" + padding;
    }
}
