package meridian.node.application;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import meridian.base.Formats;

/** Compares two groups of keys, and prints each value that differs with its path. */
final class ValueDiff {
    /** Each line repeats its path, so the lines could otherwise be a thousand times as long as the file. */
    private static final int CHARACTERS_MAX = 128 << 10;

    /** Holds one line of a value. All lines of a key share one string for their path. */
    private record Line(String path, String text) {}

    private ValueDiff() {}

    /** Returns the values that are removed, after a minus, and those that are added, after a plus. */
    static List<String> compare(JsonNode old, JsonNode next) {
        List<Line> before = new ArrayList<>();
        List<Line> after = new ArrayList<>();
        flatten("", old, before);
        flatten("", next, after);
        List<String> printed = new ArrayList<>(print("- ", before, after));
        printed.addAll(print("+ ", after, before));
        return printed;
    }

    private static void flatten(String path, JsonNode value, List<Line> lines) {
        if (value.isObject()) {
            value.forEachEntry((key, inner) -> flatten(path.isEmpty() ? key : path + "." + key, inner, lines));
        } else if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                flatten(value.get(i).isObject() ? path + "." + i : path, value.get(i), lines);
            }
        } else if (!value.isNull()) {
            value.asText().lines().forEach(text -> lines.add(new Line(path, text)));
        }
    }

    /** Prints the lines that are not among the others, as far as the limit allows. */
    private static List<String> print(String sign, List<Line> lines, List<Line> others) {
        Set<Line> common = new HashSet<>(others);
        List<Line> own = lines.stream().filter(line -> !common.contains(line)).toList();
        List<String> printed = new ArrayList<>();
        int characters = 0;
        for (Line line : own) {
            if (characters > CHARACTERS_MAX) {
                printed.add(sign + "and " + Formats.count(own.size() - printed.size(), "more line"));
                break;
            }
            printed.add(sign + line.path + ": " + line.text);
            characters += printed.getLast().length();
        }
        return printed;
    }
}
