package meridian.autoscale.spec;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import meridian.component.api.Declaration;
import meridian.server.config.ConfigFile;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/**
 * A command of which the nodes run copies. It is stored as JSON.
 *
 * @param account the cluster's user as which its instances connect
 * @param service in the registry
 * @param health a path, {@code tcp} or {@code none}
 * @param sandbox null for the defaults
 * @param origin null unless it belongs to a release of an application
 */
public record ProcessSpec(
        List<String> command,
        String directory,
        Map<String, String> env,
        @Nullable String account,
        String service,
        String health,
        long memoryBytes,
        long startTimeoutMillis,
        long drainTimeoutMillis,
        long stopTimeoutMillis,
        @Nullable Allowance sandbox,
        @Nullable Origin origin)
        implements Workload {
    public static final Kind<String> HEALTH =
            Target.matching("tcp|none|/[!-~]*", "a path such as /health, tcp or none", "tcp");
    public static final Kind<Double> CPUS = Kind.of("a number from 0.01, such as 1.5", "1.5", text -> {
        double cores = Double.parseDouble(text);
        Declaration.require(cores >= 0.01 && cores <= 10_000, "is out of range");
        return cores;
    });
    private static final Kind<String> DIRECTORY = Target.matching("/.*", "an absolute path", "/");

    /** @param cpus 0 for no limit */
    public record Allowance(List<String> read, List<String> write, List<Integer> ports, double cpus, int tasks) {
        public static final Allowance DEFAULT = ConfigFile.readUntrusted("", Allowance::read);

        public Allowance withCpus(double cores) {
            return new Allowance(read, write, ports, cores, tasks);
        }

        public static Allowance read(Fields fields) {
            return new Allowance(
                    fields.values("read", DIRECTORY, "Files and folders that it may read."),
                    fields.values("write", DIRECTORY, "Files and folders that it may change."),
                    fields.values(
                            "ports", Kinds.number("a port", 1, 65_535), "Further TCP ports on which it may listen."),
                    fields.optional("cpus", CPUS, "The cores that it may use, where the node has cgroups.")
                            .orElse(0.0),
                    fields.value(
                            "tasks",
                            Kinds.COUNT,
                            "2000",
                            "It is restarted when it exceeds this many processes and threads."));
        }
    }

    /**
     * What a process gets from a release of its application.
     *
     * @param release the one that has last changed the process
     * @param build the hash of its files
     * @param image the reference of a container image
     * @param secrets their versions, by name
     */
    public record Origin(
            String application,
            int release,
            @Nullable String build,
            @Nullable String image,
            Map<String, Long> secrets) {}

    static ProcessSpec read(Fields fields, String target) {
        return new ProcessSpec(
                fields.values(
                        "command",
                        Kinds.TEXT,
                        "The program and its arguments. $(PORT) and other variables are substituted."),
                fields.value("directory", DIRECTORY, "/", "The working directory."),
                fields.namedValues("env", Kinds.TEXT, "Environment variables."),
                fields.optional(
                                "account",
                                Kinds.TEXT,
                                "A user of the cluster. Instances get the variables of `meridian env` for it.")
                        .orElse(null),
                fields.optional("service", Target.NAME, "Its name in the registry. Default: the target's.")
                        .orElse(target),
                fields.value(
                        "health",
                        HEALTH,
                        "tcp",
                        "The health check. With none an instance needs no port, and is not registered."),
                fields.optional("memory", Kinds.BYTES, "It is restarted when its processes together exceed this.")
                        .orElse(Long.MAX_VALUE),
                fields.value("start-timeout", Kinds.PERIOD, "1m", "The time for its first successful health check.")
                        .toMillis(),
                fields.value(
                                "drain-timeout",
                                Kinds.PERIOD,
                                "30s",
                                "The longest wait for the gateways' requests in flight.")
                        .toMillis(),
                fields.value("stop-timeout", Kinds.PERIOD, "10s", "The time between SIGTERM and SIGKILL.")
                        .toMillis(),
                fields.optionalGroup(
                                "sandbox",
                                Allowance::read,
                                "What it may use besides its program, its directory, its port and $TMPDIR.")
                        .orElse(null),
                null);
    }

    public ProcessSpec with(List<String> otherCommand, Origin otherOrigin) {
        return new ProcessSpec(
                otherCommand,
                directory,
                env,
                account,
                service,
                health,
                memoryBytes,
                startTimeoutMillis,
                drainTimeoutMillis,
                stopTimeoutMillis,
                sandbox,
                otherOrigin);
    }

    public Allowance allowance() {
        return Objects.requireNonNullElse(sandbox, Allowance.DEFAULT);
    }

    /** Returns an empty string for a process that belongs to none. */
    public String application() {
        return origin == null ? "" : origin.application();
    }

    public Optional<String> image() {
        return Optional.ofNullable(origin).map(Origin::image);
    }

    public boolean listens() {
        return !health.equals("none");
    }

    @Override
    public String driver() {
        return "process";
    }

    @Override
    public Duration interval() {
        return Duration.ofMillis(500);
    }
}
