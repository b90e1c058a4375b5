package meridian.chaos;

import java.util.List;
import meridian.chaos.load.application.ReleaseWorkload;

/**
 * What differs between a run of a few workloads and one of all.
 *
 * @param nodeHeap the JVM options for it
 * @param slowdown multiplies the clients' think times
 * @param runsToEnd whether it continues after a violation if the cluster has recovered, and keeps all rounds' histories
 * @param secure whether the client ports use TLS, and access control is turned on before the first round
 * @param settings node configuration that overrides that of the workloads
 */
record Profile(List<String> nodeHeap, int slowdown, boolean runsToEnd, boolean secure, String settings) {
    static final Profile USUAL = new Profile(List.of("-Xms32m", "-Xmx192m"), 1, false, false, "");

    /** Failure detection has its default timeouts: single workloads shorten them, but the registry's checks rely on them. */
    static final Profile ALL =
            new Profile(List.of("-Xms256m", "-Xmx512m", "-Xmn48m", "-XX:MetaspaceSize=128m"), 16, true, false, """
            cluster: {dead-after: 10s}
            postgres: {failover-timeout: 5s}
            """);

    /** For the workloads of applications. */
    static final Profile APPLICATIONS =
            new Profile(ALL.nodeHeap, 1, false, true, """
            autoscale: {process: {enabled: true}}
            cluster: {dead-after: 5s}
            deploy: {run-lease: 6s}
            edge: {default-listener: "0.0.0.0:%d"}
            telemetry: {spool-size: 8MiB}
            """.formatted(ReleaseWorkload.GATEWAY_PORT));
}
