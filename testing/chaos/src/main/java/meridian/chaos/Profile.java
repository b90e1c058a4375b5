package meridian.chaos;

import java.util.List;

/**
 * What differs between a run of a few workloads and one of all.
 *
 * @param nodeHeap the JVM options for it
 * @param slowdown multiplies the clients' think times
 * @param runsToEnd whether it continues after a violation if the cluster has recovered, and keeps all rounds' histories
 * @param settings node configuration that overrides that of the workloads
 */
record Profile(List<String> nodeHeap, int slowdown, boolean runsToEnd, String settings) {
    static final Profile USUAL = new Profile(List.of("-Xms32m", "-Xmx192m"), 1, false, "");

    /** Failure detection has its default timeouts: single workloads shorten them, but the registry's checks rely on them. */
    static final Profile ALL =
            new Profile(List.of("-Xms256m", "-Xmx512m", "-Xmn48m", "-XX:MetaspaceSize=128m"), 16, true, """
            cluster: {dead-after: 10s}
            postgres: {failover-timeout: 5s}
            """);
}
