package meridian.server.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import meridian.base.Spelling;
import meridian.server.config.InvalidConfigException.Problem;

/** References between names in a file, resolved after the whole file is read. */
final class References {
    private final Map<String, Set<String>> groups = new HashMap<>();
    private final List<Reference> all = new ArrayList<>();

    /** @param problem turns a message into a problem of the key that has the reference */
    private record Reference(String name, String group, Function<String, Problem> problem) {}

    /** @param names the names that a top-level group defines */
    void define(String group, Set<String> names) {
        groups.put(group, names);
    }

    void use(String name, String group, Function<String, Problem> problem) {
        all.add(new Reference(name, group, problem));
    }

    /** The unresolved references. A file without such a group is a fragment of another one. */
    List<Problem> problems() {
        return all.stream()
                .filter(each ->
                        !groups.getOrDefault(each.group, Set.of(each.name)).contains(each.name))
                .limit(ConfigFile.PROBLEMS_MAX)
                .map(this::problem)
                .toList();
    }

    private Problem problem(Reference missing) {
        Set<String> known = groups.getOrDefault(missing.group, Set.of());
        String meant = Spelling.closest(missing.name, known)
                .map(each -> "did you mean " + each + "?")
                .orElse("known are " + known);
        return missing.problem.apply("there is no " + missing.name + " in " + missing.group + ": " + meant);
    }
}
