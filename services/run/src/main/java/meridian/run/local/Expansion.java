package meridian.run.local;

import static meridian.server.Refusal.Code.INVALID;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.run.ProcessSpec;
import meridian.server.Refusal;

/** The variables and the command line of a process, in which each {@code $(NAME)} has been replaced. */
record Expansion(Map<String, String> variables, List<String> command) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    /** Linux starts no program with a longer argument or variable. */
    private static final int TEXT_LENGTH_MAX = 128 << 10;

    /** Linux usually allows 2 MiB for all of them together, of which the sandbox needs a part. */
    private static final int TOTAL_LENGTH_MAX = 1 << 20;

    /**
     * Expands the variables of a spec with those that the node assigns, and its command with both. As in Kubernetes, an
     * unknown reference is left as it is.
     *
     * @throws Refusal before a text grows larger than a process can have
     */
    static Expansion of(ProcessSpec spec, Map<String, String> assigned) {
        Budget budget = new Budget();
        Map<String, String> variables = new TreeMap<>(assigned);
        variables.keySet().removeAll(spec.needs().secretFiles().values());
        spec.env()
                .forEach((name, value) -> variables.put(name, budget.expand("the variable " + name, value, assigned)));
        List<String> command = new ArrayList<>();
        for (String word : spec.command()) {
            command.add(budget.expand("an argument", word, variables));
        }
        return new Expansion(variables, command);
    }

    /**
     * Refuses a command that would contain a credential, directly or through one of the variables in {@code env}.
     *
     * @param credentials the names of the secrets, and of the node's variables that contain a token or a password
     */
    static void requireNoCredentials(ProcessSpec spec, Set<String> credentials) {
        Map<String, String> env = spec.env();
        List<String> words = new ArrayList<>(spec.overrides().entrypoint());
        words.addAll(spec.command());
        for (String name : referencesIn(words)) {
            Set<String> sources = env.containsKey(name) ? referencesIn(List.of(env.get(name))) : Set.of(name);
            if (!Collections.disjoint(sources, credentials)) {
                throw new Refusal(
                        INVALID,
                        "all users of a machine can read a command line: let the program read the variable " + name);
            }
        }
    }

    /** Returns the names that its variables and its command refer to. */
    static Set<String> referencesOf(ProcessSpec spec) {
        Set<String> names = referencesIn(spec.command());
        names.addAll(referencesIn(List.copyOf(spec.env().values())));
        return names;
    }

    private static Set<String> referencesIn(List<String> texts) {
        return texts.stream()
                .flatMap(text -> REFERENCE.matcher(text).results())
                .map(reference -> reference.group(1))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Counts the characters of all expanded texts of one process. */
    private static final class Budget {
        private int total;

        String expand(String subject, String text, Map<String, String> values) {
            StringBuilder result = new StringBuilder();
            Matcher reference = REFERENCE.matcher(text);
            int copied = 0;
            while (reference.find()) {
                result.append(text, copied, reference.start())
                        .append(values.getOrDefault(reference.group(1), reference.group()));
                copied = reference.end();
                Refusal.unless(result.length() <= TEXT_LENGTH_MAX, INVALID, subject + " expands to more than 128 KiB");
            }
            total += result.append(text, copied, text.length()).length();
            Refusal.unless(total <= TOTAL_LENGTH_MAX, INVALID, "its command and variables expand to more than 1 MiB");
            return result.toString();
        }
    }
}
