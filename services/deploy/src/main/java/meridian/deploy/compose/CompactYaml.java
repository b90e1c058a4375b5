package meridian.deploy.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes an application file as a person would: with lists and short groups on one line. */
final class CompactYaml {
    private static final int LINE_LENGTH_MAX = 120;
    private static final Set<String> IN_BLOCKS = Set.of("services", "jobs", "env");
    private static final Pattern PLAIN =
            Pattern.compile("(?!(?i:null)$)(?:[\\w/.$]|-(?=-?\\w))([\\w/.$()=@+~-]|:(?=[^ ])| (?=[\\w$/.-]))*");

    private CompactYaml() {}

    static String write(JsonNode file) {
        StringBuilder text = new StringBuilder();
        writeEntries(file, "", "", text);
        return text.toString();
    }

    private static void writeEntries(JsonNode group, String parent, String indent, StringBuilder text) {
        group.forEachEntry((key, value) -> {
            String start = indent + scalar(key) + ":";
            String line = start + " " + inLine(value);
            boolean isBlock = IN_BLOCKS.contains(key) || IN_BLOCKS.contains(parent) || line.length() > LINE_LENGTH_MAX;
            if (value.isObject() && !value.isEmpty() && isBlock) {
                text.append(start).append('\n');
                writeEntries(value, key, indent + "  ", text);
            } else {
                text.append(line).append('\n');
            }
        });
    }

    private static String inLine(JsonNode value) {
        if (value.isArray()) {
            return value.valueStream().map(CompactYaml::inLine).collect(Collectors.joining(", ", "[", "]"));
        }
        if (value.isObject()) {
            return value.propertyStream()
                    .map(each -> scalar(each.getKey()) + ": " + inLine(each.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return scalar(value.asText());
    }

    /** A JSON string is a YAML string too. The pattern would need too much stack for a long text. */
    private static String scalar(String text) {
        return text.length() <= LINE_LENGTH_MAX && PLAIN.matcher(text).matches() ? text : new TextNode(text).toString();
    }
}
