package meridian.worker.patch;

import meridian.server.PatchedLibrary;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.client.program.rest.RestClusterClient;
import org.apache.flink.runtime.metrics.groups.InternalOperatorMetricGroup;
import org.apache.flink.runtime.metrics.groups.TaskIOMetricGroup;
import org.apache.flink.runtime.rest.messages.ClusterOverviewHeaders;
import org.apache.flink.runtime.rest.messages.EmptyMessageParameters;
import org.apache.flink.runtime.rest.messages.EmptyRequestBody;
import org.apache.flink.runtime.util.EnvironmentInformation;

/** Checks Flink's version, and reads the metrics of a task that Flink does not offer to its functions. */
public final class FlinkPatches {
    private FlinkPatches() {}

    /** Refuses a version of Flink with which this package was not tested. */
    public static void check() {
        PatchedLibrary.requireVersion("Flink", "2.2.1", EnvironmentInformation.getVersion());
    }

    /** Returns the share of the time in which the task has waited for input. */
    public static long idlePercent(RuntimeContext runtime) {
        return task(runtime).getIdleTimeMsPerSecond().getValue() / 10;
    }

    /** Returns the share of the time in which the task has waited for later tasks to take its output. */
    public static long backPressurePercent(RuntimeContext runtime) {
        return task(runtime).getBackPressuredTimeMsPerSecond() / 10;
    }

    private static TaskIOMetricGroup task(RuntimeContext runtime) {
        return ((InternalOperatorMetricGroup) runtime.getMetricGroup()).getTaskIOMetricGroup();
    }

    /** Returns the version of an external cluster, for which its client has no method. */
    public static String versionOf(RestClusterClient<?> cluster) {
        return cluster.sendRequest(
                        ClusterOverviewHeaders.getInstance(),
                        EmptyMessageParameters.getInstance(),
                        EmptyRequestBody.getInstance())
                .join()
                .getVersion();
    }
}
