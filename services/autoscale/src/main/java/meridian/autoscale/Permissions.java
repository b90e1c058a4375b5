package meridian.autoscale;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.access.Permission.Action;
import meridian.api.Denials;
import meridian.api.Request;
import meridian.autoscale.policy.Signal;
import meridian.autoscale.spec.Target;
import meridian.autoscale.spec.Workload;
import meridian.base.Bytes;
import meridian.component.NodeContext;
import meridian.component.Telemetry;

/** What the owner of a target must be allowed to do: when applying it, and for as long as it is scaled. */
final class Permissions {
    static final String SCALE = "scale";
    static final String ENDPOINT = "scale-endpoint";

    private Permissions() {}

    static Optional<String> ownerDenial(NodeContext node, ScaleState.Entry entry) {
        String owner = entry.definition().owner();
        return denial(node.access().authorizer(Request.callerOf(owner)), entry.target())
                .map(missing -> "its owner is " + owner + ". " + missing
                        + " Another user can take it over with `meridian scale apply`.");
    }

    /** A process can read the node's keys, or the tokens of the other instances. */
    static Optional<String> denial(Authorizer user, Target target) {
        Optional<String> denial = Denials.of(user, of(target));
        if (denial.isEmpty() && target.workload() instanceof Workload.Processes) {
            return Denials.ofOwner(user, "the process driver");
        }
        return denial;
    }

    static List<Permission> of(Target target) {
        Stream<Permission> driver = switch (target.workload()) {
            case Workload.Processes _ -> Stream.empty();
            case Workload.Kubernetes workload -> Stream.of(on(ENDPOINT, Action.WRITE, workload.endpoint()));
            case Workload.Webhook webhook -> Stream.of(on(ENDPOINT, Action.WRITE, webhook.endpoint()));
            case Workload.Pipeline pipeline -> Stream.of(on("flow", Action.READ_WRITE, pipeline.name()));
        };
        return Stream.of(
                        Stream.of(on(SCALE, Action.WRITE, target.name())),
                        driver,
                        target.policy().signals().stream().flatMap(Permissions::of))
                .flatMap(each -> each)
                .toList();
    }

    static Stream<Permission> of(Signal signal) {
        return switch (signal.type()) {
            case CONCURRENCY, RATE, LATENCY -> Stream.of(on("service", Action.READ, signal.subject()));
            case LAG ->
                Stream.of(on("topic", Action.READ, signal.subject()), on("group", Action.READ, signal.qualifier()));
            case QUEUE ->
                Stream.of(on("topic", Action.READ, signal.subject()), on("group", Action.READ, signal.subject()));
            case LIST -> Stream.of(on("cache", Action.READ, signal.subject()));
            case METRIC -> Stream.of(on(Telemetry.PERMISSION, Action.READ, signal.qualifier()));
            case PROMQL -> Stream.of(on(ENDPOINT, Action.READ, signal.qualifier()));
            case CPU, BUSY -> Stream.empty();
        };
    }

    private static Permission on(String kind, Action action, String name) {
        return Permission.on(kind, action, Bytes.utf8(name));
    }
}
