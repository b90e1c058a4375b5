package meridian.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.base.Disk;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.server.Json;

/** Stored contexts and the current one, which commands use by default: {@code meridian context}. */
public record Contexts(Function<String, Optional<String>> environment, Disk disk) {
    /** The cluster of this machine, which needs no entry. */
    static final String LOCAL = "local";

    private static final String VARIABLE = "MERIDIAN_CONTEXT";
    private static final String CURRENT = "current";
    private static final String ALL = "contexts";

    /**
     * Connection settings of a cluster. Passwords and tokens are not stored.
     *
     * @param settings by option name
     */
    record Context(String name, Map<String, String> settings) {
        Context {
            settings = Map.copyOf(settings);
        }

        Optional<String> get(String option) {
            return Optional.ofNullable(settings.get(option));
        }
    }

    /** Returns the user's home folder. */
    public Path home() {
        return Path.of(environment.apply("HOME").orElse(""));
    }

    Path file() {
        Path folder = environment
                .apply("XDG_CONFIG_HOME")
                .filter(value -> !value.isEmpty())
                .map(Path::of)
                .orElseGet(() -> home().resolve(".config"));
        return folder.resolve("meridian/contexts.json").toAbsolutePath();
    }

    /** The name of the current context. */
    String current() {
        return environment
                .apply(VARIABLE)
                .filter(name -> !name.isEmpty())
                .orElseGet(() -> disk.exists(file()) ? read().path(CURRENT).asText(LOCAL) : LOCAL);
    }

    /** Empty if the current context is the local cluster. */
    Optional<Context> inUse() {
        String name = current();
        return name.equals(LOCAL) ? Optional.empty() : Optional.of(find(name));
    }

    Context find(String name) {
        return Optional.ofNullable(all().get(name))
                .orElseThrow(() -> new Failure("There is no context " + name
                        + ". See ./meridian context list, or create it: ./meridian context set " + name
                        + " --endpoints HOST:PORT"));
    }

    Map<String, Context> all() {
        Map<String, Context> all = new TreeMap<>();
        read().path(ALL).properties().forEach(each -> {
            Map<String, String> settings = new TreeMap<>();
            each.getValue()
                    .properties()
                    .forEach(setting ->
                            settings.put(setting.getKey(), setting.getValue().asText()));
            all.put(each.getKey(), new Context(each.getKey(), settings));
        });
        return all;
    }

    void use(String name) {
        if (!name.equals(LOCAL)) {
            find(name);
        }
        write(read().put(CURRENT, name));
    }

    void set(Context context) {
        if (context.name().equals(LOCAL)) {
            throw new Failure("The context name local is reserved for this machine's cluster.");
        }
        ObjectNode root = read();
        ObjectNode settings = root.withObjectProperty(ALL).putObject(context.name());
        new TreeMap<>(context.settings()).forEach(settings::put);
        write(root);
    }

    /** Creates or replaces a context for a cluster with TLS, and makes it the current one. */
    public void switchTo(String name, String endpoints, Remote.ClientTls tls) {
        Map<String, String> settings = new TreeMap<>(
                Map.of("endpoints", endpoints, "cacert", tls.authorities().toString()));
        if (tls.certificate() != null && tls.key() != null) {
            settings.put("cert", tls.certificate().toString());
            settings.put("key", tls.key().toString());
        }
        set(new Context(name, settings));
        use(name);
    }

    void delete(String name) {
        find(name);
        ObjectNode root = read();
        root.withObjectProperty(ALL).remove(name);
        if (root.path(CURRENT).asText().equals(name)) {
            root.remove(CURRENT);
        }
        write(root);
    }

    private ObjectNode read() {
        Path file = file();
        if (!disk.exists(file)) {
            return Json.object();
        }
        try {
            JsonNode root = Json.read(new String(disk.read(file), StandardCharsets.UTF_8));
            if (root instanceof ObjectNode object) {
                return object;
            }
        } catch (JsonProcessingException e) {
            throw new Failure(file + " cannot be read: " + e.getOriginalMessage(), e);
        }
        throw new Failure(file + " is not a JSON object: fix or delete it.");
    }

    private void write(ObjectNode root) {
        disk.createFolders(file().resolveSibling(""));
        disk.replace(file(), (root.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
