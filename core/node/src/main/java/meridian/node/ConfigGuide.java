package meridian.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.component.Component;
import meridian.component.NodeReport;
import meridian.server.config.Description;
import meridian.server.config.Tree;

/** Generates the configuration guide from the definitions that also parse the file. */
public final class ConfigGuide {
    private static final String INTRODUCTION = """
            # Configuration

            A node reads one YAML file. Every key has a default, so an empty file (or none) is a node alone on this
            machine's loopback interface. `./meridian up` writes one file per node into the data folder (`data/n1.yaml`
            and so on); `--config FILE` gives it settings that hold for all of them. A file that sets `node.id`
            describes one particular node and is used as it is:

            ```sh
            ./meridian up --config /etc/meridian/n1.yaml --foreground
            ```

            `${env:NAME}` in a value stands for a variable of the node's environment, `${env:NAME:-n1}` for `n1` where it has
            none. So one file can serve many machines.

            Whatever is wrong with a file is reported at once, key by key, before anything starts.

            ```yaml
            """;

    private static final String AFTER_EXAMPLE = """
            ```

            For editors that know JSON schemas there is `./meridian config schema`. This page is generated from the code; `./meridian config docs` prints it.
            """;

    /** A file that the guide shows and a test reads. */
    public static final String EXAMPLE = """
            node:
              id: n1
              region: eu-central
              data: /var/lib/meridian
            cluster:
              name: orders
              members:
                - {id: n1, peer: "10.0.0.1:2380", client: "https://10.0.0.1:2379", metrics: "https://10.0.0.1:2381"}
                - {id: n2, peer: "10.0.0.2:2380", client: "https://10.0.0.2:2379", metrics: "https://10.0.0.2:2381"}
                - {id: n3, peer: "10.0.0.3:2380", client: "https://10.0.0.3:2379", metrics: "https://10.0.0.3:2381"}
            peer:
              listen: 10.0.0.1:2380
              tls: {certificate: n1.pem, key: n1.key, authorities: peers.pem}
            client:
              listen: 10.0.0.1:2379
              tls: {certificate: n1.pem, key: n1.key, authorities: clients.pem}
            metrics:
              listen: 10.0.0.1:2381
            """;

    private static final Pattern SECRET =
            Pattern.compile("password|secret|token|credential|jaas", Pattern.CASE_INSENSITIVE);

    private ConfigGuide() {}

    public static String markdown(List<Component<?>> components) {
        StringBuilder page = new StringBuilder(INTRODUCTION).append(EXAMPLE).append(AFTER_EXAMPLE);
        schema(components).get("properties").properties().forEach(section -> {
            page.append("\n## ")
                    .append(section.getKey())
                    .append("\n\n")
                    .append(section.getValue().get("description").asText())
                    .append("\n");
            describe(section.getKey(), section.getValue(), page);
        });
        return page.toString();
    }

    /** The same as a JSON schema, for editors. */
    public static ObjectNode schema(List<Component<?>> components) {
        return Description.of(new ConfigSections(components, "")::read, "Configuration of a node");
    }

    /** The effective settings, key by key. */
    static List<NodeReport.Setting> settings(NodeConfig config) {
        List<NodeReport.Setting> settings = new ArrayList<>();
        collect("", schema(config.componentTypes()), config.tree(), settings);
        return settings;
    }

    private static void collect(String path, JsonNode group, Tree written, List<NodeReport.Setting> settings) {
        group.get("properties").properties().forEach(entry -> {
            String key = path.isEmpty() ? entry.getKey() : path + "." + entry.getKey();
            JsonNode content = entry.getValue();
            if (content.has("properties")) {
                collect(key, content, written.get(entry.getKey()), settings);
            } else {
                settings.add(new NodeReport.Setting(
                        key,
                        given(written, entry.getKey(), key),
                        content.path("default").asText(),
                        content.path("description").asText()));
            }
        });
    }

    private static Optional<NodeReport.Given> given(Tree group, String key, String path) {
        Tree value = group.get(key);
        return group.has(key)
                ? Optional.of(new NodeReport.Given(withoutSecrets(path, value), value.line()))
                : Optional.empty();
    }

    /** Returns a value as it was written, on one line. Environment variables are not substituted. */
    static String withoutSecrets(String key, Tree value) {
        if (value.isList()) {
            return value.elements().stream()
                    .map(each -> withoutSecrets(key, each))
                    .collect(Collectors.joining(", "));
        }
        if (value.isGroup()) {
            return value.entries().values().stream()
                    .map(each -> each.key() + ": " + withoutSecrets(each.key(), each))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        // The path of a secret file is not itself a secret.
        boolean isSecret = SECRET.matcher(key).find() && !key.endsWith("-file");
        return isSecret ? "(hidden)" : value.text();
    }

    private static void describe(String path, JsonNode group, StringBuilder page) {
        group.get("properties").properties().forEach(entry -> {
            String key = path + "." + entry.getKey();
            JsonNode content = entry.getValue();
            if (content.has("properties")) {
                describe(key, content, page);
                return;
            }
            if (content.path("additionalProperties").has("properties")) {
                describe(key + ".NAME", content.get("additionalProperties"), page);
                return;
            }
            page.append("\n### `")
                    .append(key)
                    .append("`\n\n")
                    .append(content.get("description").asText())
                    .append("\n\nTakes ")
                    .append(expected(content))
                    .append(". Default: ")
                    .append(fallback(content))
                    .append(".\n");
        });
    }

    private static String expected(JsonNode content) {
        if (content.has("items")) {
            List<String> keys = new ArrayList<>();
            content.get("items").get("properties").fieldNames().forEachRemaining(key -> keys.add("`" + key + "`"));
            return "a list of groups with " + String.join(", ", keys);
        }
        if (content.has("anyOf")) {
            return "a list, each " + expected(content.get("anyOf").get(0));
        }
        if (content.has("additionalProperties")) {
            return "names, each with " + expected(content.get("additionalProperties"));
        }
        if (content.has("enum")) {
            return "one of "
                    + String.join(
                            ", ",
                            content.get("enum")
                                    .valueStream()
                                    .map(JsonNode::asText)
                                    .toList());
        }
        return content.get("$comment").asText();
    }

    private static String fallback(JsonNode content) {
        String fallback = content.path("default").asText();
        return fallback.isEmpty() || fallback.equals("[]") ? "none" : "`" + fallback + "`";
    }
}
