package meridian.autoscale;

import java.util.Map;
import meridian.run.local.ProcessConfig;
import meridian.server.HttpEndpoint;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code autoscale}. */
public record AutoscaleConfig(int targetsMax, ProcessConfig process, Map<String, HttpEndpoint> endpoints) {
    static AutoscaleConfig read(Fields fields) {
        return new AutoscaleConfig(
                fields.value(
                        "targets-max", Kinds.COUNT_OR_NONE, "100", "The maximum number of targets in the cluster."),
                fields.group("process", ProcessConfig::read, "The process driver."),
                fields.named(
                        "endpoints",
                        HttpEndpoint::read,
                        "The Kubernetes API servers, Prometheus servers and webhooks that targets may use, by name; the same on all nodes of a region. In a pod, `kubernetes` is predefined."));
    }
}
