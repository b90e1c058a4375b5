package meridian.autoscale.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.autoscale.policy.Policy;
import meridian.autoscale.policy.Signal;
import meridian.run.ProcessSpec;
import meridian.run.ProcessTemplate;
import meridian.server.config.ConfigFile;
import meridian.server.config.Description;
import meridian.server.config.Draft;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;

/**
 * A target file.
 *
 * @param regions empty for the default
 * @param timeout of a request by the driver or for a query
 */
public record Target(
        String name,
        List<String> regions,
        Workload workload,
        Policy policy,
        Duration interval,
        Duration timeout,
        Duration signalAgeMax) {
    public static final String NAME_PATTERN = "[a-z][a-z0-9-]{0,47}";
    public static final Kind<String> NAME =
            Kinds.matching(NAME_PATTERN, "a name of up to 48 lower-case letters, digits and dashes", "shop");
    private static final List<String> DRIVERS = List.of("process", "kubernetes", "pipeline", "webhook");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SIGNAL_AGE_MAX = Duration.ofSeconds(30);
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

    /** @throws IllegalArgumentException with a line for each error */
    public static Target parse(String text) {
        return of(YamlText.parseUntrusted(text));
    }

    /** Reads and checks a target that is a part of an application file or a request. */
    public static Target of(Tree file) {
        Draft<Target> draft = ConfigFile.draft(file, Target::read);
        Target target = draft.value();
        FileErrors errors = new FileErrors(file, draft);
        errors.require(
                DRIVERS.stream().filter(errors::isSet).count() == 1,
                "name",
                "needs exactly one of " + String.join(", ", DRIVERS));
        target.validatePolicy(errors);
        target.validateWorkload(errors);
        errors.throwIfAny();
        return target;
    }

    /** Returns the target of an application's service. */
    public static Target ofService(String name, Policy policy, ProcessTemplate process) {
        Workload workload = new Workload.Processes(process);
        Policy bound = policy.of(process.application().orElseThrow(), process.service());
        return new Target(name, List.of(), workload, bound, workload.interval(), TIMEOUT, SIGNAL_AGE_MAX);
    }

    public static ObjectNode schema() {
        return Description.of(Target::read, "Meridian autoscaling target");
    }

    private static Target read(Fields fields) {
        String name = fields.required("name", NAME, "The target's name.");
        Workload workload = Stream.of(
                        fields.<Workload>optionalGroup(
                                "process",
                                inner -> Workload.Processes.read(inner, name),
                                "Runs copies of a command on the nodes."),
                        fields.<Workload>optionalGroup(
                                "kubernetes", Workload.Kubernetes::read, "Scales a Kubernetes workload."),
                        fields.<Workload>optionalGroup(
                                "pipeline", Workload.Pipeline::read, "Scales a pipeline's parallelism."),
                        fields.<Workload>optionalGroup(
                                "webhook", Workload.Webhook::read, "Sends the size to an HTTP endpoint."))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(new Workload.Webhook("")); // parse reports that there is none.
        return new Target(
                name,
                fields
                        .values(
                                "regions",
                                Kinds.NAME,
                                "Each is scaled separately. Default: that of the node that receives the file first.")
                        .stream()
                        .distinct()
                        .toList(),
                workload,
                Policy.read(fields, workload instanceof Workload.Pipeline),
                fields.optional(
                                "interval",
                                Kinds.PERIOD,
                                "The time between decisions. The default depends on the driver.")
                        .orElse(workload.interval()),
                fields.value(
                        "timeout", Kinds.PERIOD, TIMEOUT.toSeconds() + "s", "The timeout of requests to endpoints."),
                fields.value(
                        "signal-age-max",
                        Kinds.PERIOD,
                        SIGNAL_AGE_MAX.toSeconds() + "s",
                        "A sample that is overdue by more than this counts as missing."));
    }

    private void validatePolicy(FileErrors errors) {
        // An invalid size has been replaced by a sample, with which a comparison says nothing.
        policy.validate((holds, key, problem) -> {
            boolean comparesWithSample = (key.equals("max") && errors.isInvalid("min"))
                    || (key.equals("schedules") && errors.isInvalid("max"));
            errors.require(holds || comparesWithSample, key, problem);
        });
        errors.require(interval.compareTo(INTERVAL_MIN) >= 0, "interval", "must be at least 100ms");
        errors.require(timeout.toMinutes() < 10, "timeout", "must be less than 10m");

        errors.require(
                !errors.isSet("signals.cpu") || workload instanceof Workload.Processes,
                "signals.cpu",
                "needs the process driver; use promql");
        errors.require(
                !errors.isSet("signals.busy") || workload instanceof Workload.Pipeline,
                "signals.busy",
                "needs the pipeline driver");
    }

    private void validateWorkload(FileErrors errors) {
        errors.require(
                regions.size() <= 1 || exclusiveResource().isEmpty(),
                "regions",
                "this driver takes one region; write a file for each");
        if (workload instanceof Workload.Processes(ProcessTemplate template)) {
            ProcessSpec process = template.spec();
            errors.require(
                    !process.command().isEmpty(),
                    "process.command",
                    "is missing; expected a list such as [python3, app.py]");
            errors.require(
                    process.command().stream()
                            .limit(1)
                            .noneMatch(program -> program.contains(" ") && !program.startsWith("/")),
                    "process.command",
                    "must be a list of words; for a shell write [sh, -c, '…']");
            process.env()
                    .keySet()
                    .forEach(key -> errors.require(
                            key.matches("[A-Za-z_]\\w*"), "process.env." + key, "is not a variable name"));
        } else if (workload instanceof Workload.Pipeline) {
            errors.require(policy.min() > 0, "min", "a pipeline needs at least 1");
            errors.require(
                    policy.max() <= Workload.Pipeline.PARALLELISM_MAX,
                    "max",
                    "a pipeline allows at most " + Workload.Pipeline.PARALLELISM_MAX);
        }
    }

    /** What no other target may scale. */
    public Optional<?> exclusiveResource() {
        return switch (workload) {
            case Workload.Kubernetes kubernetes -> Optional.of(kubernetes);
            case Workload.Pipeline pipeline -> Optional.of(pipeline.name());
            case Workload.Processes _, Workload.Webhook _ -> Optional.empty();
        };
    }

    /** Returns the gateway's services whose load is measured, and whose requests are held while they have no endpoints. */
    public List<String> gatewayServices() {
        Set<String> services = new LinkedHashSet<>();
        for (Signal signal : policy.signals()) {
            if (signal.type().isOfGateway()) {
                services.add(signal.subject());
            }
        }
        if (workload instanceof Workload.Processes(ProcessTemplate template)
                && template.spec().stopsFirst()) {
            services.add(template.service());
        }
        return List.copyOf(services);
    }
}
