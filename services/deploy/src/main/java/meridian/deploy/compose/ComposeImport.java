package meridian.deploy.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.deploy.build.Dockerfile;
import meridian.run.Link;
import meridian.server.Json;
import meridian.server.config.YamlText;

/** Converts a Compose file into an application file. It notes each choice that it makes, and all that it leaves out. */
public final class ComposeImport {
    static final String LEFT_OUT = "Not carried over: ";

    private static final Set<String> CONVERTED = Set.of(
            "image",
            "build",
            "command",
            "entrypoint",
            "user",
            "environment",
            "env_file",
            "ports",
            "expose",
            "volumes",
            "configs",
            "secrets",
            "depends_on",
            "healthcheck",
            "mem_limit",
            "cpus",
            "deploy",
            "stop_grace_period",
            "container_name",
            "hostname");

    /** Meridian restarts, connects and logs each service anyway. */
    private static final Set<String> UNNECESSARY =
            Set.of("restart", "networks", "logging", "pull_policy", "stdin_open", "tty", "exclude_from_hc", "profiles");

    /** A variable with such a name says which kind of server it is, and not which host. */
    private static final Pattern KIND_VARIABLE = Pattern.compile(
            "(?i).*(TYPE|CLIENT|DRIVER|DIALECT|ENGINE|CONNECTION|STORE|BACKEND|ADAPTER|VENDOR|PROVIDER|USER|NAME|DB|DATABASE|PASSWORD)");

    /** Programs often reach these by a default name. */
    private static final Pattern SERVER_IMAGE =
            Pattern.compile(".*/(mariadb|mysql|mongo|postgres|redis|valkey|minio)([:@].*)?");

    private static final String COMPLETED = "service_completed_successfully";
    private static final Pattern LOGIN = Pattern.compile("://[^/@]*:[^/@]+@");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /** The folder of the Compose file. */
    public interface Folder {
        /** Returns nothing unless it is a small file. */
        Optional<String> read(String path);

        boolean isFile(String path);
    }

    /**
     * @param files to write beside the application file, by their paths
     * @param secrets those that the user must set
     */
    public record Result(String yaml, Map<String, String> files, List<String> notes, Collection<String> secrets) {}

    private final String application;
    private final Folder folder;
    private final List<String> notes = new ArrayList<>();
    private final ObjectNode file = Json.object();
    private final Map<String, Container> containers = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> addresses = new HashMap<>();
    private final Map<Container, Container> releaseCommands = new HashMap<>();
    private final Ports ports;
    private final Variables variables;
    private final Mounts mounts;

    private ComposeImport(JsonNode compose, String application, URI url, Folder folder) {
        this.application = application;
        this.folder = folder;
        this.ports = new Ports(url, notes);
        this.variables = new Variables(Variables.parse(folder.read(".env").orElse("")), ports::urlOf);
        this.mounts = new Mounts(compose, folder, variables, application, notes);
        Declaration.require(compose.path("services").isObject(), "it has no services");
        variables.shareDefaultsIn(compose.toString());
        // The first service that asks for an address gets the URL itself, although it may refer to others before.
        for (JsonNode service : compose.path("services")) {
            Container.list(service.path("environment")).stream()
                    .filter(name -> Variables.ADDRESS.matcher(name).matches() && !name.contains("="))
                    .forEach(variables::find);
        }
        compose.path("services").forEachEntry(this::read);
        if (!compose.path("name").asText(application).equals(application)) {
            notes.add("The application is called " + application + ". For the name in the Compose file, use --name.");
        }
        if (compose.has("include")) {
            notes.add(LEFT_OUT + "the files of include.");
        }
    }

    /**
     * @param url at which the first service with a web port is served
     * @throws IllegalArgumentException if the text is no Compose file
     */
    public static Result convert(String text, String application, URI url, Folder folder) {
        return new ComposeImport(merged(YamlText.parse(text).json()), application, url, folder).convert();
    }

    /** Resolves YAML's merge keys. */
    private static JsonNode merged(JsonNode node) {
        JsonNode result = withChildren(node, ComposeImport::merged);
        if (result instanceof ObjectNode group && group.has("<<")) {
            JsonNode inherited = group.remove("<<");
            for (JsonNode each : inherited.isArray() ? inherited : List.of(inherited)) {
                each.forEachEntry(group::putIfAbsent);
            }
        }
        return result;
    }

    private static JsonNode withChildren(JsonNode node, UnaryOperator<JsonNode> change) {
        if (node.isArray()) {
            return Json.array().addAll(node.valueStream().map(change).toList());
        }
        if (!node.isObject()) {
            return node;
        }
        ObjectNode group = Json.object();
        node.forEachEntry((key, value) -> group.set(key, change.apply(value)));
        return group;
    }

    private JsonNode substituted(JsonNode node) {
        if (node.has("content")) {
            // Coolify writes the file of such a volume as it is.
            ObjectNode others = ((ObjectNode) node).deepCopy().without("content");
            return ((ObjectNode) substituted(others)).set("content", node.get("content"));
        }
        return node.isTextual()
                ? new TextNode(variables.substitute(node.asText()))
                : withChildren(node, this::substituted);
    }

    private void read(String key, JsonNode declared) {
        if (declared.has("profiles")) {
            notes.add(LEFT_OUT + key + ", which runs only in a profile.");
            return;
        }
        Container container = new Container(key, substituted(declared));
        for (JsonNode each : container.keys.path("env_file").isArray()
                ? container.keys.get("env_file")
                : List.of(container.keys.path("env_file"))) {
            String path = each.isObject() ? each.path("path").asText() : each.asText();
            Optional<String> text = path.isEmpty() ? Optional.of("") : folder.read(path);
            if (text.isEmpty()) {
                notes.add(LEFT_OUT + "the variables in " + path + ", which cannot be read.");
            }
            Variables.parse(text.orElse(""))
                    .forEach((name, value) -> container.env.put(name, variables.resolve(name, value)));
        }
        addresses.put(key, new LinkedHashMap<>());
        JsonNode environment = container.keys.path("environment");
        if (environment.isObject()) {
            environment.forEachEntry((name, value) ->
                    setVariable(container, name, value.isNull() ? Optional.empty() : Optional.of(value.asText())));
        } else {
            for (String assignment : Container.list(environment)) {
                String[] parts = assignment.split("=", 2);
                setVariable(container, parts[0], parts.length == 1 ? Optional.empty() : Optional.of(parts[1]));
            }
        }
        container.texts.addAll(mounts.textsOf(container));
        Declaration.require(
                containers.values().stream().noneMatch(other -> other.name.equals(container.name)),
                "two services would be called " + container.name + ": rename " + key);
        containers.put(key, container);
    }

    /** @param value empty if the variable has that of the same name outside */
    private void setVariable(Container container, String name, Optional<String> value) {
        if (Variables.ADDRESS.matcher(name).matches() && value.orElse("").matches("|/.*")) {
            addresses.computeIfAbsent(container.key, _ -> new LinkedHashMap<>()).put(name, value.orElse(""));
            return;
        }
        String found = value.orElseGet(() -> variables.find(name));
        if (found == null) {
            variables.unset.add(name);
        } else {
            container.env.put(name, found);
        }
    }

    private Result convert() {
        file.put("name", application);
        for (Container container : List.copyOf(containers.values())) {
            Replacement.of(container, application, file).ifPresent(this::replace);
        }
        List.copyOf(containers.values()).forEach(this::makeReleaseCommand);
        Map<Container, ObjectNode> converted = new LinkedHashMap<>();
        containers.values().forEach(container -> converted.put(container, keysOf(container)));
        converted.forEach((container, keys) -> {
            addOrder(keys, container, converted);
            file.withObjectProperty(isJob(container) ? "jobs" : "services").set(container.name, keys);
        });
        if (file.findParent("volumes") != null) {
            notes.add("Each volume has a size of " + Mounts.VOLUME_SIZE
                    + ", starts empty, and ties its service to one node.");
        }
        if (converted.values().stream().anyMatch(keys -> !keys.has("memory"))) {
            notes.add("A container without the key memory has 512 MiB.");
        }
        if (!variables.unset.isEmpty()) {
            notes.add("These variables are not in .env, and so have no value: " + String.join(", ", variables.unset)
                    + ".");
        }
        String yaml = CompactYaml.write(file);
        List<String> secrets = variables.secrets.stream().filter(yaml::contains).toList();
        return new Result(yaml, mounts.written, notes, secrets);
    }

    private List<Container> clientsOf(Container server) {
        return containers.values().stream()
                .filter(other -> other != server && server.isNamedBy(other))
                .toList();
    }

    private void replace(Replacement replacement) {
        Container server = replacement.server;
        List<Container> others =
                containers.values().stream().filter(other -> other != server).toList();
        Optional<String> obstacle = replacement.redirect(others, notes);
        if (obstacle.isPresent()) {
            notes.add(server.key + " stays a container, on one node, because " + obstacle.get() + ".");
            return;
        }
        replacement.declareIn(file);
        containers.remove(server.key);
    }

    /** A migration that a service waits for becomes that service's release command, if it needs nothing that this lacks. */
    private void makeReleaseCommand(Container job) {
        for (Container service : containers.values()) {
            boolean isAlike = Stream.of("image", "build", "entrypoint", "user", "configs", "secrets")
                            .allMatch(key -> job.keys.path(key).equals(service.keys.path(key)))
                    && (!job.keys.has("volumes") || job.keys.get("volumes").equals(service.keys.path("volumes")))
                    && service.env.entrySet().containsAll(job.env.entrySet());
            if (isAlike
                    && COMPLETED.equals(service.dependencies().get(job.key))
                    && !isJob(service)
                    && !job.words("command").isEmpty()
                    && releaseCommands.isEmpty()) {
                releaseCommands.put(service, job);
                service.texts.addAll(job.texts);
                notes.add(job.key + " becomes the release command of " + service.key + ", which has no volumes.");
                containers.remove(job.key);
                return;
            }
        }
    }

    private boolean isJob(Container container) {
        boolean isUnreachable = !container.keys.has("ports")
                && addresses.getOrDefault(container.key, Map.of()).isEmpty()
                && clientsOf(container).isEmpty();
        if (isUnreachable && container.keys.path("restart").asText().equals("no")) {
            return true;
        }
        return containers.values().stream()
                .anyMatch(other -> COMPLETED.equals(other.dependencies().get(container.key)));
    }

    private ObjectNode keysOf(Container container) {
        ObjectNode keys = Json.object();
        boolean isJob = isJob(container);
        addImage(keys, container);
        addCommands(keys, container);
        if (isJob) {
            notes.add(
                    container.key
                            + " is a job, and nothing waits for it. Run it with `meridian app run`, or make it a service's key before.");
        } else {
            addPortsAndCheck(keys, container);
        }
        container.links.forEach(
                (name, resource) -> keys.withObjectProperty(Link.KEY).put(name, resource));
        addLimits(keys, container, isJob);
        mounts.addTo(keys, container, isJob);
        addVariables(keys, container);
        List<String> unknown = container
                .keys
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(key -> !CONVERTED.contains(key) && !UNNECESSARY.contains(key) && !key.startsWith("x-"))
                .toList();
        if (!unknown.isEmpty()) {
            notes.add(LEFT_OUT + String.join(", ", unknown) + " of " + container.key + ".");
        }
        if (!container.name.equals(container.key)) {
            notes.add(container.key + " is called " + container.name
                    + ", also in the addresses in variables and commands.");
        }
        return keys;
    }

    /** A service may also use the image that another one builds. */
    private void addImage(ObjectNode keys, Container container) {
        JsonNode build = container.keys.path("build");
        for (Container other : containers.values()) {
            if (build.isMissingNode()
                    && !container.image().isEmpty()
                    && other.image().equals(container.image())) {
                build = other.keys.path("build");
            }
        }
        if (build.isMissingNode()) {
            Declaration.require(!container.image().isEmpty(), container.key + " has neither an image nor a build");
            keys.put("image", container.image());
            return;
        }
        ObjectNode converted = keys.putObject("build").put("context", build.isTextual() ? build.asText() : ".");
        build.forEachEntry((key, value) -> {
            if (key.equals("args") && value.isArray()) {
                for (String assignment : Container.list(value)) {
                    String[] parts = assignment.split("=", 2);
                    String given = parts.length > 1 ? parts[1] : variables.find(parts[0]);
                    if (given != null) {
                        converted.withObjectProperty(key).put(parts[0], given);
                    }
                }
            } else if (Dockerfile.KEYS.contains(key)) {
                converted.set(key, value);
            } else {
                notes.add(LEFT_OUT + key + " in the build of " + container.key + ".");
            }
        });
        if (converted.toString().contains("$(")
                || converted.path("context").asText().matches(".*(://|@).*")) {
            notes.add("The build of " + container.key
                    + " needs a secret or a remote context, which `apply` cannot give it.");
        }
    }

    private String renamed(String text) {
        String result = text;
        for (Container container : containers.values()) {
            result = container.renameIn(result);
        }
        return result;
    }

    private void addCommands(ObjectNode keys, Container container) {
        List<String> entrypoint = container.words("entrypoint");
        List<String> command = container.words("command");
        // An empty entrypoint removes the image's.
        boolean isCleared = container.keys.hasNonNull("entrypoint")
                && String.join("", entrypoint).isEmpty();
        putCommand(keys, "entrypoint", isCleared ? command : entrypoint, container);
        putCommand(keys, "command", isCleared ? List.of() : command, container);
        Container migration = releaseCommands.get(container);
        if (migration != null) {
            putCommand(keys, "before", migration.words("command"), migration);
        }
        if (container.keys.hasNonNull("user")) {
            keys.set("user", container.keys.get("user"));
        }
    }

    /** No secret may be on a command line, so a shell's script reads it from its variable. */
    private void putCommand(ObjectNode keys, String key, List<String> words, Container container) {
        boolean isForShell = container.texts.stream().limit(1).anyMatch(first -> first.matches("(.*/)?(ba|a|da)?sh"));
        for (String word : words) {
            if (!isForShell && !secretsIn(word).isEmpty()) {
                notes.add("The command of " + container.key
                        + " has a secret, which `apply` refuses. Let the program read it from a variable or a file.");
            }
            keys.withArrayProperty(key).add(renamed(isForShell ? forShell(word) : word));
        }
    }

    private List<String> secretsIn(String text) {
        return REFERENCE
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .filter(name -> variables.secrets.contains(name) || variables.generated.containsKey(name))
                .distinct()
                .toList();
    }

    /** Compose has substituted variables within single quotes too, which a shell does not. */
    private String forShell(String script) {
        List<String> secrets = secretsIn(script);
        return REFERENCE.matcher(script).replaceAll(found -> {
            String replacement = found.group();
            if (secrets.contains(found.group(1))) {
                String variable = "${" + found.group(1) + "}";
                replacement = isInSingleQuotes(script, found.start()) ? "'\"" + variable + "\"'" : variable;
            }
            return Matcher.quoteReplacement(replacement);
        });
    }

    private static boolean isInSingleQuotes(String script, int position) {
        char quote = 0;
        for (int at = 0; at < position; at++) {
            char next = script.charAt(at);
            if (next == '\\' && quote != '\'') {
                at++;
            } else if (next == quote) {
                quote = 0;
            } else if (quote == 0 && (next == '\'' || next == '"')) {
                quote = next;
            }
        }
        return quote == '\'';
    }

    private void addPortsAndCheck(ObjectNode keys, Container container) {
        List<Container> clients = clientsOf(container);
        List<Integer> named = clients.stream()
                .flatMap(client -> container.portsNamedBy(client).stream())
                .toList();
        boolean hasPorts = ports.addTo(keys, container, addresses.getOrDefault(container.key, Map.of()), named);
        boolean isAwaited = containers.values().stream()
                .anyMatch(other -> other.dependencies().containsKey(container.key));
        boolean isMentioned = containers.values().stream()
                .anyMatch(other ->
                        other != container && other.env.values().stream().anyMatch(container::isCalled));
        boolean isServer = SERVER_IMAGE.matcher(container.image()).matches() || (isAwaited && !keys.has("command"));
        if (!hasPorts && clients.isEmpty() && !isMentioned && !isServer) {
            keys.put("health", "none");
            notes.add(
                    container.key
                            + " is taken for a worker without a port, since nothing has its address. If it has one, remove `health: none`.");
        }
        JsonNode check = container.keys.path("healthcheck");
        List<String> test = Container.list(check.path("test"));
        if (check.path("disable").asBoolean() || test.equals(List.of("NONE"))) {
            keys.put("health-command", "none");
        } else if (test.size() > 1 && test.getFirst().equals("CMD")) {
            putCheck(keys, test.subList(1, test.size()));
        } else if (!test.isEmpty()) {
            String script = String.join(" ", test.subList(test.size() > 1 ? 1 : 0, test.size()));
            keys.put("health-command", renamed(forShell(script)));
        }
        Duration start = duration(check.path("start_period"))
                .plus(duration(check.path("interval"))
                        .multipliedBy(check.path("retries").asInt(3)));
        if (start.compareTo(START_TIMEOUT) > 0) {
            keys.put("start-timeout", start.toSeconds() + "s");
        }
    }

    private void putCheck(ObjectNode keys, List<String> words) {
        if (secretsIn(String.join(" ", words)).isEmpty()) {
            ArrayNode command = keys.putArray("health-command");
            words.forEach(word -> command.add(renamed(word)));
            return;
        }
        List<String> quoted = words.stream()
                .map(word -> '"'
                        + REFERENCE
                                .matcher(word)
                                .replaceAll("\0{$1}")
                                .replaceAll("[\"\\\\`$]", "\\\\$0")
                                .replace('\0', '$')
                        + '"')
                .toList();
        keys.put("health-command", renamed(String.join(" ", quoted)));
    }

    /** Parses a time such as 1m30s, and drops parts of a second. */
    private static Duration duration(JsonNode value) {
        Matcher parts = Pattern.compile("(\\d{1,6})(?:\\.\\d+)?(h|m(?!s)|s)").matcher(value.asText(""));
        return parts.results()
                .map(part -> Duration.parse("PT" + part.group(1) + part.group(2)))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private void addLimits(ObjectNode keys, Container container, boolean isJob) {
        JsonNode deploy = container.keys.path("deploy");
        JsonNode limits = deploy.at("/resources/limits");
        String memory =
                limits.path("memory").asText(container.keys.path("mem_limit").asText(""));
        Matcher amount =
                Pattern.compile("(?i)(\\d{1,12}(?:\\.\\d+)?) *([kmg]?)i?b?").matcher(memory);
        if (amount.matches()) {
            int power = amount.group(2).isEmpty()
                    ? 0
                    : 1 + "kmg".indexOf(amount.group(2).toLowerCase(Locale.ROOT));
            keys.put(
                    "memory",
                    (long) Math.ceil(Double.parseDouble(amount.group(1)) * Math.pow(1024, power - 2)) + "MiB");
        }
        String cpus = limits.path("cpus").asText(container.keys.path("cpus").asText(""));
        if (!cpus.isEmpty()) {
            keys.put("cpus", cpus);
        }
        if (!isJob && deploy.path("replicas").asInt(1) > 1) {
            keys.putObject("instances").put("min", deploy.path("replicas").asInt());
        }
        if (deploy.at("/resources/reservations").has("devices")) {
            notes.add(LEFT_OUT + "the devices of " + container.key + ".");
        }
        Duration stop = duration(container.keys.path("stop_grace_period"));
        if (stop.isPositive()) {
            keys.put("stop-timeout", stop.toSeconds() + "s");
        }
    }

    private void addVariables(ObjectNode keys, Container container) {
        ObjectNode env = Json.object();
        container.env.forEach((name, value) -> {
            String changed = renamed(value);
            for (Container other : containers.values()) {
                if (other.isHostIn(name, value)) {
                    changed = other.name;
                } else if (other.isCalled(value)
                        && !other.name.equals(value)
                        && !KIND_VARIABLE.matcher(name).matches()) {
                    notes.add("If " + name + " of " + container.key + " is a host, change it to " + other.name + ".");
                }
            }
            if (!changed.contains("$(")
                    && (Variables.isCredential(name, changed)
                            || LOGIN.matcher(changed).find())) {
                notes.add(name + " of " + container.key
                        + " may be a credential, and is in the file. If so, make it a secret.");
            }
            if (value.contains("\n")) {
                notes.add(LEFT_OUT + name + " of " + container.key + ", because it has several lines. Use a file.");
            } else if (!changed.equals("$(" + name + ")")) {
                env.put(name, changed);
            }
        });
        String used = container.env + " " + container.texts + " " + container.keys.path("healthcheck");
        for (String secret : secretsIn(used)) {
            Integer length = variables.generated.get(secret);
            if (length == null) {
                keys.withArrayProperty("secrets").add(secret);
            } else {
                keys.withObjectProperty("generated-secrets").put(secret, length);
            }
        }
        if (!env.isEmpty()) {
            keys.set("env", env);
        }
    }

    private void addOrder(ObjectNode keys, Container container, Map<Container, ObjectNode> converted) {
        converted.forEach((other, its) -> {
            if (!container.dependencies().containsKey(other.key) || isJob(other)) {
                return;
            }
            if (its.has("health")) {
                notes.add(LEFT_OUT + "that " + container.key + " starts after " + other.key + ", which has no port.");
            } else {
                keys.withArrayProperty("after").add(other.name);
            }
        });
    }
}
