package meridian.server.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import meridian.base.Spelling;
import meridian.server.config.InvalidConfigException.Problem;

/** References between names in a file, resolved after the whole file is read. */
final class References {
    private final Map<String, Set<String>> groups = new HashMap<>();
    private final List<Reference> all = new ArrayList<>();

    private record Reference(int line, String where, String name, String group) {}

    /** @param names the names that a top-level group defines */
    void define(String group, Set<String> names) {
        groups.put(group, names);
    }

    void use(int line, String where, String name, String group) {
        all.add(new Reference(line, where, name, group));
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
        return Problem.at(
                missing.line, missing.where, "there is no " + missing.name + " in " + missing.group + ": " + meant);
    }
}
