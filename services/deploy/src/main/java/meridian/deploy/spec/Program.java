package meridian.deploy.spec;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import meridian.autoscale.spec.ProcessSpec;
import meridian.autoscale.spec.Target;
import meridian.component.api.Declaration;
import meridian.node.application.ApplicationFile;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** Reads the keys that services and jobs have in common. */
public final class Program {
    /** Begins the value of {@code build} once it has been uploaded. */
    public static final String HASH_PREFIX = "sha256:";

    public static final Kind<String> VARIABLE =
            Target.matching("[A-Za-z][A-Za-z0-9_]{0,99}", "a variable name such as API_KEY", "API_KEY");

    /** With a registry, no name can be taken for one of a runtime's other sources, such as {@code dir:}. */
    private static final Kind<String> IMAGE = Target.matching(
            "(localhost|[a-z0-9-]{1,63}(\\.[a-z0-9-]{1,63}){1,9})(:\\d{1,5})?(/[a-z0-9][a-z0-9._-]{0,99}){1,9}(:\\w[\\w.-]{0,127})?(@sha256:[0-9a-f]{64})?",
            "an image with its registry, such as registry.example.org/shop:1.2",
            "localhost/shop");

    private static final Kind<String> BUILD = Kind.of(
            "a file or a folder, which `meridian apply` uploads and replaces by its hash",
            HASH_PREFIX + "0".repeat(64),
            text -> {
                Declaration.require(text.matches(HASH_PREFIX + "[0-9a-f]{64}"), "is not a hash");
                return text.substring(HASH_PREFIX.length());
            });

    private static final long MEMORY_BYTES_MIN = 16 << 20;

    /** Each is checked against the capacity of its nodes. */
    private static final int REGIONS_MAX = 64;

    /** The node cannot measure a container, so only a reservation counts it against the application's quota. */
    private static final long IMAGE_MEMORY_BYTES = 512 << 20;

    private Program() {}

    /** @param serves whether it is a service */
    static ProcessSpec read(Fields fields, boolean serves) {
        Optional<String> build = fields.optional(
                "build", BUILD, "Its files, relative to the application file. They are its working directory.");
        Optional<String> image = fields.optional("image", IMAGE, "A container image, instead of a build.");
        fields.check(build.isEmpty() || image.isEmpty(), "image", "build and image exclude each other");
        List<String> command = command(
                fields, "command", "The program and its arguments, or a line for a shell. $(PORT) is substituted.");
        fields.check(
                !command.isEmpty() || image.isPresent(),
                "command",
                "command is missing; expected a list such as [java, -jar, app.jar]");
        Map<String, String> env = fields.namedValues(
                "env",
                Kinds.TEXT,
                "Environment variables. $(NAME) stands for a secret, or a variable that the node sets.");
        env.keySet()
                .forEach(name -> fields.check(name.matches("[A-Za-z]\\w*"), "env", name + " is not a variable name"));
        fields.check(
                Stream.concat(command.stream(), env.values().stream()).noneMatch(text -> text.contains("\0")),
                "",
                "a command or a variable has a NUL character");
        Map<String, Long> secrets = new TreeMap<>();
        fields.values("secrets", VARIABLE, "The secrets that it gets as variables.")
                .forEach(name -> secrets.put(name, 0L));

        long memory = fields.optional(
                        "memory",
                        Kinds.BYTES,
                        "Its limit, which is reserved on its node (default for an image: 512MiB).")
                .orElse(image.isPresent() ? IMAGE_MEMORY_BYTES : Long.MAX_VALUE);
        fields.check(memory >= MEMORY_BYTES_MIN, "memory", "memory must be at least 16MiB");
        Optional<Double> cpus =
                fields.optional("cpus", ProcessSpec.CPUS, "Its limit in cores, which is reserved on its node.");
        ProcessSpec.Allowance sandbox = fields.group(
                "sandbox", ProcessSpec.Allowance::read, "What it may use of its node. Only root can change it.");
        return new ProcessSpec(
                command,
                "/",
                env,
                null,
                "",
                serves
                        ? fields.value(
                                "health",
                                ProcessSpec.HEALTH,
                                "tcp",
                                "The health check: a path, tcp, or none for a worker without a port.")
                        : "none",
                memory,
                serves
                        ? millis(fields, "start-timeout", "2m", "The time for its first successful health check.")
                        : Duration.ofMinutes(2).toMillis(),
                serves
                        ? millis(
                                fields,
                                "drain-timeout",
                                "30s",
                                "The longest wait for the gateways' requests in flight.")
                        : 0,
                millis(fields, "stop-timeout", "10s", "The time between SIGTERM and SIGKILL."),
                sandbox.withCpus(cpus.orElse(sandbox.cpus())),
                new ProcessSpec.Origin("", 0, build.orElse(null), image.orElse(null), secrets));
    }

    private static long millis(Fields fields, String key, String fallback, String meaning) {
        return fields.value(key, Kinds.PERIOD, fallback, meaning).toMillis();
    }

    static List<String> command(Fields fields, String key, String meaning) {
        return words(fields.values(key, Kinds.TEXT, meaning));
    }

    /** A single text with a space is a line for a shell. */
    public static List<String> words(List<String> command) {
        return command.size() == 1 && command.getFirst().matches("(?s).*\\s.*")
                ? List.of("sh", "-c", command.getFirst())
                : command;
    }

    static List<String> regions(Fields fields, List<String> inherited) {
        List<String> own = fields.values(
                "regions",
                Kinds.NAME,
                "Where it runs, the preferred one first (default: by the application's home and survive).");
        fields.check(own.size() <= REGIONS_MAX, "regions", "at most " + REGIONS_MAX + " regions are allowed");
        return own.isEmpty() ? inherited : own.stream().distinct().toList();
    }

    /** Gives it the application's user, and its name in the registry. */
    static ProcessSpec named(ProcessSpec spec, String application, String name) {
        ProcessSpec.Origin origin = originOf(spec);
        return new ProcessSpec(
                spec.command(),
                spec.directory(),
                spec.env(),
                ApplicationFile.accountOf(application),
                application + "-" + name,
                spec.health(),
                spec.memoryBytes(),
                spec.startTimeoutMillis(),
                spec.drainTimeoutMillis(),
                spec.stopTimeoutMillis(),
                spec.sandbox(),
                new ProcessSpec.Origin(application, 0, origin.build(), origin.image(), origin.secrets()));
    }

    public static ProcessSpec.Origin originOf(ProcessSpec spec) {
        return Objects.requireNonNull(spec.origin(), "every process of an application has an origin");
    }
}
